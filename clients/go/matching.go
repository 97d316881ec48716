package gamutdb

// These functions evaluate filters and index values as a node does, so that a transaction can
// determine whether its own writes affect a range. All values come from decodeJSON.

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

const indexedTextMax = 1024

// decodeJSON decodes valid JSON, with numbers as json.Number. It returns nil for empty data.
func decodeJSON(data []byte) (value any) {
	_ = Sibling{Data: data}.Decode(&value)
	return value
}

// typeRank returns the position of a value's type in an index, or 0 if it cannot be indexed.
func typeRank(value any) int {
	switch value.(type) {
	case bool:
		return 1
	case json.Number:
		return 2
	case string:
		return 3
	}
	return 0
}

// compareValues compares strings, numbers and booleans in the order of an index.
func compareValues(a, b any) int {
	if order := cmp.Compare(typeRank(a), typeRank(b)); order != 0 {
		return order
	}
	if number, isNumber := a.(json.Number); isNumber {
		aSign, aMagnitude, aDigits := decompose(number)
		bSign, bMagnitude, bDigits := decompose(b.(json.Number))
		return cmp.Or(aSign-bSign, aSign*cmp.Or(cmp.Compare(aMagnitude, bMagnitude), cmp.Compare(aDigits, bDigits)))
	}
	return cmp.Compare(fmt.Sprint(a), fmt.Sprint(b))
}

// decompose returns a number in the form sign × 0.digits × 10^magnitude.
func decompose(number json.Number) (sign int, magnitude int64, digits string) {
	mantissa, exponent, _ := strings.Cut(strings.ToLower(string(number)), "e")
	whole, fraction, _ := strings.Cut(mantissa, ".")
	if digits = strings.TrimLeft(whole+fraction, "-0"); digits == "" {
		return 0, 0, ""
	}
	if sign = 1; whole[0] == '-' {
		sign = -1
	}
	power, _ := strconv.ParseInt(exponent, 10, 48) // The result is 0 without an exponent.
	return sign, int64(len(digits)-len(fraction)) + power, strings.TrimRight(digits, "0")
}

// isTruncated reports whether an index stores only the start of a value.
func isTruncated(value any) bool { return len(fmt.Sprint(value)) > indexedTextMax }

// child returns the value at a name or array index, or nil.
func child(value, segment any) any {
	if name, isName := segment.(string); isName {
		members, _ := value.(map[string]any)
		return members[name]
	}
	elements, _ := value.([]any)
	if index, err := strconv.Atoi(fmt.Sprint(segment)); err == nil && 0 <= index && index < len(elements) {
		return elements[index]
	}
	return nil
}

// flatten replaces each array by its elements.
func flatten(values ...any) (flat []any) {
	for _, value := range values {
		if elements, isArray := value.([]any); isArray {
			flat = append(flat, elements...)
		} else {
			flat = append(flat, value)
		}
	}
	return flat
}

// indexValues returns the values that an index has for a path.
func indexValues(value any, path []string) (found []any) {
	if elements, isArray := value.([]any); isArray {
		for _, each := range elements {
			found = append(found, indexValues(each, path)...)
		}
	} else if len(path) > 0 {
		found = indexValues(child(value, path[0]), path[1:])
	} else if typeRank(value) != 0 {
		found = []any{value}
	}
	return found
}

// matches reports whether a document satisfies a filter in the form of the HTTP API.
func matches(where []any, document any) bool {
	for _, each := range where {
		comparisons, _ := each.(map[string]any)
		values, exists := valuesAt(document, comparisons["field"])
		for operator, operand := range comparisons {
			if operator != "field" && !isMet(operator, operand, values, exists) {
				return false
			}
		}
	}
	return true
}

// valuesAt returns the values that a filter compares, and whether the field exists.
func valuesAt(document, field any) (values []any, exists bool) {
	dotted, isDotted := field.(string)
	segments, _ := field.([]any)
	if isDotted {
		for name := range strings.SplitSeq(dotted, ".") {
			segments = append(segments, name)
		}
	}
	values = []any{document}
	for _, segment := range segments {
		if isDotted {
			values = flatten(values...)
		}
		for i, value := range values {
			values[i] = child(value, segment)
		}
	}
	if exists = slices.ContainsFunc(values, isNotNull); isDotted {
		values = flatten(values...)
	}
	return values, exists
}

func isNotNull(value any) bool { return value != nil }

func isMet(operator string, operand any, values []any, exists bool) bool {
	if operator == "exists" {
		return operand == exists
	}
	isFound, hasNull := false, false
	for _, wanted := range flatten(operand) {
		hasNull = hasNull || wanted == nil
		isFound = isFound || slices.ContainsFunc(values, func(value any) bool {
			return typeRank(value) != 0 && typeRank(value) == typeRank(wanted) && accepts(operator, compareValues(value, wanted))
		})
	}
	if operator == "ne" || operator == "notIn" {
		return exists && !isFound
	}
	return isFound || (hasNull && !exists)
}

func accepts(operator string, order int) bool {
	switch operator {
	case "lt":
		return order < 0
	case "lte":
		return order <= 0
	case "gt":
		return order > 0
	case "gte":
		return order >= 0
	}
	return order == 0
}
