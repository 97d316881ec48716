package gamutdb

import (
	"cmp"
	"encoding/base64"
	"errors"
	"strings"
)

// Use errors.Is with these values to classify an error, and errors.As with *Error for its details.
var (
	// ErrRejected matches every request that had no effect and never will.
	ErrRejected = errors.New("gamut: rejected")
	// ErrUnknownOutcome matches a write that may have been applied, at most once.
	ErrUnknownOutcome = errors.New("gamut: unknown outcome")
	// ErrUnavailable matches a rejected request that a later retry may execute.
	ErrUnavailable = errors.New("gamut: unavailable")
	// ErrNotFound matches a read of an item that does not exist.
	ErrNotFound = errors.New("gamut: not found")
	// ErrCondition matches a write whose condition or bound is not satisfied.
	ErrCondition = errors.New("gamut: condition not met")
	// ErrDuplicateValue matches a write that would violate a unique index, and the build of an index
	// whose documents conflict. See DuplicateValueError.
	ErrDuplicateValue = errors.New("gamut: duplicate value")
	// ErrFenced matches a write whose lock has a newer holder.
	ErrFenced = errors.New("gamut: fenced")
	// ErrLockHeld matches a lock that did not become free in time.
	ErrLockHeld = errors.New("gamut: lock held")
	// ErrChangesGone matches a read of changes that are no longer retained.
	ErrChangesGone = errors.New("gamut: changes gone")
	// ErrLockLost reports that the lease of a lock ended while the application was using it.
	ErrLockLost = errors.New("gamut: the lease of the lock ended, so another client may have held it")
	// ErrSiblings reports that an item has several concurrent values.
	ErrSiblings = errors.New("gamut: the item has concurrent values; merge its Siblings")
)

var sentinels = map[string]error{
	"unavailable":          ErrUnavailable,
	"overloaded":           ErrUnavailable,
	"body_timeout":         ErrUnavailable,
	"transaction_conflict": ErrUnavailable,
	"not_found":            ErrNotFound,
	"condition_not_met":    ErrCondition,
	"duplicate_value":      ErrDuplicateValue,
	"fenced":               ErrFenced,
	"lock_held":            ErrLockHeld,
	"changes_gone":         ErrChangesGone,
}

// Error describes a failed request.
type Error struct {
	// Outcome is "refused" or "unknown".
	Outcome string `json:"outcome"`
	// Code is one of the error codes in the manual.
	Code   string `json:"code"`
	Reason string `json:"reason"`
	Advice string `json:"advice"`
	// CurrentVersion is the version of the item after a failed condition, if the item exists.
	CurrentVersion string `json:"currentVersion"`
	// Position is the oldest retained position, after ErrChangesGone.
	Position string `json:"position"`
	// Item is the index of the item that aborted a transaction.
	Item *int `json:"item"`
	// Cause is why a write or transaction failed, if that is known: "exists", "missing", "version",
	// "value", "fields", "bound", "type", "size", "conflict", "duplicate" or "other". It is never
	// empty after ErrCondition.
	Cause string `json:"cause,omitempty"`
	// Table and Key identify the item whose condition is not satisfied, or that aborted a transaction.
	Table string `json:"-"`
	Key   Key    `json:"-"`
	// ResumeToken continues a DeleteRange that is incomplete.
	ResumeToken string `json:"-"`

	violationJSON
	wrapped error
}

type violationJSON struct {
	Index              string `json:"index,omitempty"`
	ExistingKey        string `json:"existingKey,omitempty"`
	ExistingKeyBase64  string `json:"existingKeyBase64,omitempty"`
	ExistingSort       string `json:"existingSort,omitempty"`
	ExistingSortBase64 string `json:"existingSortBase64,omitempty"`
}

// DuplicateValueError has the details of an error that matches ErrDuplicateValue. Obtain it with
// errors.As.
type DuplicateValueError struct {
	Table, Index string
	// Key was to be written, and ExistingKey already has the value. Both are zero for a build.
	Key, ExistingKey Key

	wrapped *Error
}

func (e *DuplicateValueError) Error() string { return e.wrapped.Error() }

// Unwrap returns the *Error of the request.
func (e *DuplicateValueError) Unwrap() error { return e.wrapped }

// As lets errors.As convert e to a *DuplicateValueError.
func (e *Error) As(target any) bool {
	duplicate, isWanted := target.(**DuplicateValueError)
	if !isWanted || e.Code != "duplicate_value" {
		return false
	}
	partition, _ := base64.StdEncoding.DecodeString(e.ExistingKeyBase64) // A node has encoded both.
	sort, _ := base64.StdEncoding.DecodeString(e.ExistingSortBase64)
	existing := keyJSON{e.ExistingKey, partition, e.ExistingSort, sort}.key()
	*duplicate = &DuplicateValueError{e.Table, e.Index, e.Key, existing, e}
	return true
}

func (e *Error) Error() string {
	return strings.TrimSuffix("gamut: "+e.Reason+"; "+e.Advice, "; ")
}

// Unwrap returns the network or context error that caused e, if any.
func (e *Error) Unwrap() error { return e.wrapped }

// Is reports whether e matches one of the Err values of this package.
func (e *Error) Is(target error) bool {
	if e.isUnknown() {
		return target == ErrUnknownOutcome
	}
	return target == ErrRejected || target == sentinels[e.Code]
}

func (e *Error) isUnknown() bool { return e.Outcome == "unknown" }

func (e *Error) isRetryable() bool {
	return e.isUnknown() || (sentinels[e.Code] == ErrUnavailable && e.Code != "transaction_conflict")
}

// isClientIDExpired reads the reason, because no error code identifies this case.
func (e *Error) isClientIDExpired() bool {
	return strings.Contains(e.Reason, "its client id has expired")
}

// final returns the outcome of a request whose last attempt failed with e. isLost says whether an
// attempt of a write may have been applied.
func (e *Error) final(isLost bool) *Error {
	const mayBeApplied = "the write may have been applied; the last attempt failed with: "
	// Replicated state decides these, after checking whether an earlier attempt was applied.
	isConclusive := e.Code == "condition_not_met" || e.Code == "duplicate_value" || e.Code == "fenced" || e.Code == "transaction_conflict"
	switch {
	case isLost && e.Code == "operation_id_reused":
		// The node's reason advises a new number, which would repeat the write.
		return unknown(mayBeApplied+"a table has changed since the first attempt", e.wrapped)
	case isLost && !isConclusive:
		return unknown(mayBeApplied+e.Reason, e.wrapped)
	case e.isUnknown():
		return unavailable(e.Reason, e.wrapped)
	}
	return e
}

func unknown(reason string, cause error) *Error {
	return &Error{Outcome: "unknown", Code: "unknown_outcome", Reason: reason, wrapped: cause}
}

func unavailable(reason string, cause error) *Error {
	return &Error{Outcome: "refused", Code: "unavailable", Reason: reason, wrapped: cause}
}

func invalid(reason string, cause error) *Error {
	return &Error{Outcome: "refused", Code: "invalid_request", Reason: reason, wrapped: cause}
}

func notFound() *Error {
	return &Error{Outcome: "refused", Code: "not_found", Reason: "the item does not exist"}
}

// unmet returns the error for a condition that the client has evaluated itself.
func unmet(cause, reason string) *Error {
	return &Error{Outcome: "refused", Code: "condition_not_met", Cause: cause, Reason: reason}
}

// identify records the item whose condition or constraint has failed, if err reports such a failure.
func identify(err error, table string, key Key) {
	var failure *Error
	if errors.As(err, &failure) && (failure.Code == "condition_not_met" || failure.Code == "duplicate_value" || failure.Item != nil) {
		failure.Table, failure.Key = table, key
		if failure.Code == "condition_not_met" {
			failure.Cause = cmp.Or(failure.Cause, "other")
		}
	}
}

func reasonOf(err error) string { return strings.TrimPrefix(err.Error(), "gamut: ") }

func hasCode(err error, code string) bool {
	var failure *Error
	return errors.As(err, &failure) && failure.Code == code
}
