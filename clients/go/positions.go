package gamutdb

// The saved positions of a consumer have the format that all clients and `gamut status` read.
//
// The table "consumers" has, under the consumer's name, the position of each partition with the
// sort key TABLE/NUMBER. An online migration replaces a table by a new generation with a higher ID
// and other partitions. A partition that was read to its end has a position in the next generation,
// and TABLE/table identifies the generation that the consumer reads.
//
// A position is "start", "now", or this in URL-safe Base64, with integers in LEB128:
//
//	crc32c u32 LE · format u8 = 1 · table ID · count · (partition ID difference · length · bytes)…

import (
	"bytes"
	"cmp"
	"context"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

const (
	positionsTable = "consumers"
	generationName = "table"
	positionFormat = 1
)

var partitionCountForm = regexp.MustCompile(`no partition [0-9]+: it has ([0-9]+)`)

// positionIntegers returns a function that reads the next integer of a position, or 0 if there is
// none, and the buffer from which it reads.
func positionIntegers(position string) (func() uint64, *bytes.Buffer) {
	body := new(bytes.Buffer)
	data, err := base64.RawURLEncoding.DecodeString(strings.TrimRight(position, "="))
	if err == nil && len(data) > 4 && data[4] == positionFormat {
		body.Write(data[5:])
	}
	return func() uint64 { number, _ := binary.ReadUvarint(body); return number }, body
}

// generationOf returns the ID of the table of a position, or 0 for Start, Now or an invalid one.
func generationOf(position string) uint64 {
	next, _ := positionIntegers(position)
	return next()
}

func partitionIDs(position string) (ids []uint64) {
	next, body := positionIntegers(position)
	next()
	for id, left := uint64(0), next(); left > 0 && body.Len() > 0; left-- {
		id += next()
		ids = append(ids, id)
		body.Next(int(min(next(), math.MaxInt32)))
	}
	return ids
}

// startOf returns the position before the oldest retained change of a generation.
func startOf(generation uint64) string {
	body := append(binary.AppendUvarint([]byte{positionFormat}, generation), 0)
	checksum := crc32.Checksum(body, crc32.MakeTable(crc32.Castagnoli))
	return base64URL(string(append(binary.LittleEndian.AppendUint32(nil, checksum), body...)))
}

// stage is the generation of a table that a consumer reads.
type stage struct {
	generation uint64
	// partitionCount is 0 for a range-partitioned table before its first items.
	partitionCount int
	// start is the position for partitions without a saved one.
	start string
}

func (s stage) isOver(position string) bool { return generationOf(position) > s.generation }

// positions are the saved positions of one consumer in one table.
type positions struct {
	consumer    string
	feed, saved *Table
}

func (p positions) open(ctx context.Context) error {
	_, err := p.saved.client.OpenTable(ctx, positionsTable, nil)
	return err
}

func (p positions) key(name string) Key { return Key{p.consumer, p.feed.name + "/" + name} }

// get returns a saved position and its version, which are empty if there is none.
func (p positions) get(ctx context.Context, name string) (position, version string, err error) {
	item, err := p.saved.Get(ctx, p.key(name))
	if errors.Is(err, ErrNotFound) {
		return "", "", nil
	} else if err != nil {
		return "", "", err
	}
	return string(item.Siblings[0].Data), item.Siblings[0].Version, nil
}

func (p positions) put(ctx context.Context, name, position string, options ...WriteOption) error {
	_, err := p.saved.Put(ctx, p.key(name), []byte(position), options...)
	return err
}

func (p positions) all(ctx context.Context) (map[string]string, error) {
	found, prefix := map[string]string{}, p.key("").Sort
	for item, err := range p.saved.Scan(ctx, Within(p.consumer, prefix)) {
		if err != nil {
			return nil, err
		}
		found[strings.TrimPrefix(item.Key.Sort, prefix)] = string(item.Siblings[0].Data)
	}
	return found, nil
}

func (p positions) generationAt(ctx context.Context, position string) (uint64, error) {
	for generationOf(position) == 0 {
		page, err := p.feed.pollChanges(ctx, position, "0", 0, p.feed.client.cluster.timeout())
		if errors.Is(err, ErrChangesGone) { // The first partition of a replaced generation is empty.
			page, err = p.feed.pollChanges(ctx, position, "", 0, p.feed.client.cluster.timeout())
		}
		if err != nil {
			return 0, err
		}
		position = page.Position
	}
	return generationOf(position), nil
}

// partitionCount reads the count from an error, because the description of a table omits the
// generations that were replaced.
func (p positions) partitionCount(ctx context.Context, generation uint64) (int, error) {
	_, err := p.feed.pollChanges(ctx, startOf(generation), strconv.Itoa(math.MaxInt32), 0, p.feed.client.cluster.timeout())
	if err != nil {
		if count := partitionCountForm.FindStringSubmatch(err.Error()); count != nil {
			return strconv.Atoi(count[1])
		}
	}
	return 0, err
}

// stage finds the generation to continue in. start applies if no position is saved.
func (p positions) stage(ctx context.Context, start string) (found stage, err error) {
	saved, err := p.all(ctx)
	if err != nil {
		return found, err
	}
	if found.generation = generationOf(saved[generationName]); found.generation == 0 {
		var resumed, first uint64
		for _, position := range saved {
			if each := generationOf(position); each != 0 && (resumed == 0 || each < resumed) {
				resumed = each
			}
		}
		if resumed == 0 || start != Start {
			if first, err = p.generationAt(ctx, start); err != nil {
				return found, err
			}
		}
		if found.generation = cmp.Or(resumed, first); found.generation == first && start != Start {
			found.start = start
		}
	}
	found.start = cmp.Or(found.start, startOf(found.generation))
	found.partitionCount, err = p.partitionCount(ctx, found.generation)
	return found, err
}

// load returns the saved position of a partition, unless it is of an earlier generation.
func (p positions) load(ctx context.Context, s stage, partition string) (string, error) {
	position, _, err := p.get(ctx, partition)
	if generation := generationOf(position); 0 < generation && generation < s.generation {
		return "", err
	}
	return position, err
}

func (p positions) save(ctx context.Context, s stage, partition, position string, lock *Lock) error {
	if s.isOver(position) {
		if err := p.advance(ctx, s.generation); err != nil {
			return err
		}
	}
	return p.put(ctx, partition, position, FencedBy(lock))
}

// advance records which generation is read, unless a later one is.
func (p positions) advance(ctx context.Context, generation uint64) error {
	for {
		noted, version, err := p.get(ctx, generationName)
		if err != nil || generationOf(noted) >= generation {
			return err
		}
		unchanged := IfAbsent()
		if version != "" {
			unchanged = IfVersion(version)
		}
		if err := p.put(ctx, generationName, startOf(generation), unchanged); !errors.Is(err, ErrCondition) {
			return err
		}
	}
}

// isOver reports whether the consumer's processes have together read a generation to its end.
func (p positions) isOver(ctx context.Context, s stage) (bool, error) {
	noted, _, err := p.get(ctx, generationName)
	if generationOf(noted) != s.generation {
		return generationOf(noted) > s.generation, err
	}
	saved, err := p.all(ctx)
	later := uint64(math.MaxUint64)
	for i := range s.partitionCount {
		later = min(later, generationOf(saved[strconv.Itoa(i)]))
	}
	if later <= s.generation {
		return false, err
	}
	err = p.advance(ctx, later)
	return err == nil, err
}

func (p positions) restart(ctx context.Context, position string) error {
	if err := p.open(ctx); err != nil {
		return err
	}
	generation, err := p.generationAt(ctx, position)
	if err != nil {
		return err
	}
	partitions, err := p.partitionsOf(ctx, generation, position)
	if err != nil {
		return err
	}
	parts := slices.Repeat([]string{position}, len(partitions))
	if position == Now { // If it were saved, it would skip the changes before the next run.
		for i, partition := range partitions {
			page, err := p.feed.pollChanges(ctx, Now, partition, 0, 0)
			if err != nil {
				return err
			}
			if parts[i] = page.Position; generationOf(parts[i]) > generation {
				return p.restart(ctx, Now) // A migration has just replaced the table.
			}
		}
	}
	before, err := p.all(ctx)
	if err != nil {
		return err
	}
	if err := p.replace(ctx, before, generation, len(partitionIDs(position)) == 0, partitions, parts); err != nil {
		return unknown("some positions may have been replaced, so repeat the restart: "+reasonOf(err), errors.Unwrap(err))
	}
	return nil
}

// replace orders its writes so that an interrupted restart repeats changes instead of skipping them.
// parts has the position to save for each of the partitions.
func (p positions) replace(ctx context.Context, before map[string]string, generation uint64, coversAll bool, partitions, parts []string) error {
	var outdated []string
	for name, each := range before {
		if name != generationName && (coversAll || (0 < generationOf(each) && generationOf(each) < generation)) {
			outdated = append(outdated, name)
		}
	}
	if outdated != nil || coversAll || before[generationName] != "" {
		if err := p.put(ctx, generationName, startOf(generation)); err != nil {
			return err
		}
	}
	for _, name := range outdated {
		if _, err := p.saved.Delete(ctx, p.key(name)); err != nil {
			return err
		}
	}
	for i, partition := range partitions {
		if err := p.put(ctx, partition, parts[i]); err != nil {
			return err
		}
	}
	return nil
}

// partitionsOf returns the numbers of the partitions to which a position applies.
func (p positions) partitionsOf(ctx context.Context, generation uint64, position string) (partitions []string, _ error) {
	count, err := p.partitionCount(ctx, generation)
	covered := partitionIDs(position)
	isCovered := func(id uint64) bool { return slices.Contains(covered, id) }
	for i := range count {
		if covered != nil {
			page, err := p.feed.pollChanges(ctx, startOf(generation), strconv.Itoa(i), 0, 0)
			if err != nil && !errors.Is(err, ErrChangesGone) { // A replaced partition can be empty.
				return nil, err
			}
			if !slices.ContainsFunc(partitionIDs(page.Position), isCovered) {
				continue
			}
		}
		partitions = append(partitions, strconv.Itoa(i))
	}
	return partitions, err
}
