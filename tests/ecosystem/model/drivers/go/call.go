package main

import (
	"encoding/json"
	"reflect"
	"strconv"
	"strings"
	"time"

	"gamutdb"
)

// call has the parameters of all operations. See ../../README.md.
type call struct {
	Op, Session, Table, Index, Name, Resume, Owner, Level, Context string
	HTTP, Credentials, Token, Prefix, Start, End, Within, Initial  string

	Key              [2]string
	Keys             [][2]string
	Value            map[string]string
	Items            []call
	Steps            json.RawMessage
	Equal            []string
	Options          gamutdb.TableOptions
	TTL              any
	Abort            bool
	Limit, Count     int
	Partition        *int
	SortPrefix       string                        `json:"sort_prefix"`
	ExistOK          bool                          `json:"exist_ok"`
	IfAbsent         bool                          `json:"if_absent"`
	IfPresent        bool                          `json:"if_present"`
	IfVersion        string                        `json:"if_version"`
	FencedBy         *struct{ Name, Token string } `json:"fenced_by"`
	TimeoutMs        int64                         `json:"timeout_ms"`
	AttemptTimeoutMs int64                         `json:"attempt_timeout_ms"`
	LeaseMs          int64                         `json:"lease_ms"`
	WaitMs           *int64                        `json:"wait_ms"`
	SortStart        *string                       `json:"sort_start"`
	SortEnd          *string                       `json:"sort_end"`
	MissingOK        bool                          `json:"missing_ok"`
	IsExact          bool                          `json:"is_exact"`
	IfFields         []comparison                  `json:"if_fields"`
	Where            []comparison
	Select           []any
	Fields           []string
	Returning        string
	Descending, All  bool
	Unique           bool
	Wait             *bool
	Put              *call
	IsStrict         bool `json:"is_strict"`
	addition
}

type addition struct {
	Amount  string
	AtLeast string `json:"at_least"`
	AtMost  string `json:"at_most"`
}

type changeStep struct {
	Op, Value string
	Field     any
	addition
}

func parse[T any](data []byte) (parsed T) {
	require(json.Unmarshal(data, &parsed) == nil, string(data))
	return parsed
}

func (c call) client() *gamutdb.Client { return sessions[c.Session] }

func (c call) table() *gamutdb.Table {
	if c.Level != "" {
		return c.client().Table(c.Table).AtLevel(c.Level)
	}
	return c.client().Table(c.Table)
}

// selector returns the table of a call, with the options of its range if there are any.
func (c call) selector() gamutdb.Selector {
	if selected := c.selection(); selected != nil {
		return *selected
	}
	return c.table()
}

func (c call) wait() time.Duration {
	if c.WaitMs == nil {
		return 0
	}
	return time.Duration(*c.WaitMs) * time.Millisecond
}

func (c call) position() string {
	switch c.Start {
	case "start":
		return gamutdb.Start
	case "now":
		return gamutdb.Now
	}
	return c.Start
}

func (c call) writeOptions() (options []gamutdb.WriteOption) {
	if c.IfAbsent {
		options = append(options, gamutdb.IfAbsent())
	}
	if c.IfPresent {
		options = append(options, gamutdb.IfPresent())
	}
	if c.IfVersion != "" {
		options = append(options, gamutdb.IfVersion(c.IfVersion))
	}
	if c.IfFields != nil {
		options = append(options, gamutdb.IfFields(convert(c.IfFields, toComparison)...))
	}
	if c.Context != "" {
		options = append(options, gamutdb.WithContext(c.Context))
	}
	if c.Initial != "" {
		options = append(options, gamutdb.WithInitial(toDocument(c.Initial)))
	}
	switch ttl := c.TTL.(type) {
	case float64:
		options = append(options, gamutdb.WithTTL(time.Duration(ttl)*time.Millisecond))
	case string:
		options = append(options, gamutdb.WithoutTTL())
	}
	if c.FencedBy == nil {
		return options
	}
	token := must(strconv.ParseInt(c.FencedBy.Token, 10, 64))
	if held := locks[c.FencedBy.Name]; held != nil && held.Token() == token {
		return append(options, gamutdb.FencedBy(held))
	}
	return append(options, gamutdb.FencedByToken(c.FencedBy.Name, token))
}

func (c call) changeSteps() []gamutdb.Step {
	return convert(parse[[]changeStep](c.Steps), func(each changeStep) gamutdb.Step {
		step := each.step()
		if each.AtLeast != "" {
			step = step.AtLeast(toDocument(each.AtLeast))
		}
		if each.AtMost != "" {
			step = step.AtMost(toDocument(each.AtMost))
		}
		field := parse[map[string]json.RawMessage](must(step.MarshalJSON()))[each.Op]
		require(reflect.DeepEqual(parse[any](field), each.Field), step)
		return step
	})
}

func (s changeStep) step() gamutdb.Step {
	name, isDotted := s.Field.(string)
	switch isShort := isDotted && choose(true, true, false); {
	case s.Op == "set" && isShort:
		return gamutdb.Set(name, toDocument(s.Value))
	case s.Op == "set":
		return toPath(s.Field).Set(toDocument(s.Value))
	case s.Op == "append" && isShort:
		return gamutdb.Append(name, toDocument(s.Value))
	case s.Op == "append":
		return toPath(s.Field).Append(toDocument(s.Value))
	case s.Op == "remove" && isShort:
		return gamutdb.Remove(name)
	case s.Op == "remove":
		return toPath(s.Field).Remove()
	case isShort:
		return gamutdb.Add(name, toDocument(s.Amount))
	}
	return toPath(s.Field).Add(toDocument(s.Amount))
}

func (c call) keyRange() gamutdb.Range {
	keys := gamutdb.Range{Prefix: unhex(c.Prefix), Start: unhex(c.Start), End: unhex(c.End)}
	if c.All {
		keys = gamutdb.All()
	} else if c.Within != "" {
		keys = gamutdb.Within(unhex(c.Within), unhex(c.SortPrefix))
	}
	if c.SortEnd != nil {
		keys = keys.SortEnd(unhex(*c.SortEnd))
	}
	if c.SortStart != nil {
		keys = keys.SortStart(unhex(*c.SortStart))
	}
	return keys
}

func (c call) indexRange() (values gamutdb.IndexRange) {
	if c.Equal != nil {
		values.Equal = convert(c.Equal, toDocument)
	}
	if c.Start != "" {
		values.Start = indexBound(c.Start)
	}
	if c.End != "" {
		values.End = indexBound(c.End)
	}
	return values
}

func indexBound(text string) []any {
	if strings.HasPrefix(text, "[") {
		return parse[[]any]([]byte(text))
	}
	return []any{toDocument(text)}
}
