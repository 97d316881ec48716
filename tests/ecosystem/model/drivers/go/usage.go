package main

import (
	"fmt"
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"runtime/coverage"
	"slices"
	"strings"
)

// unused returns the exported functions, methods, fields, constants and variables of the client to
// which no executed statement of this driver refers. The driver must be built with -covermode=atomic.
func unused() []string {
	_, self, _, _ := runtime.Caller(0)
	require(os.Chdir(filepath.Dir(self)) == nil, self)
	files := token.NewFileSet()
	sources := convert(must(filepath.Glob("*.go")), func(name string) *ast.File {
		return must(parser.ParseFile(files, name, nil, 0))
	})
	archives := strings.Split(runGo("list", "-export", "-deps", "-f", "{{.ImportPath}}\n{{.Export}}"), "\n")
	packages := importer.ForCompiler(files, "gc", func(path string) (io.ReadCloser, error) {
		return os.Open(archives[slices.Index(archives, path)+1])
	})
	info := types.Info{Uses: map[*ast.Ident]types.Object{}}
	must((&types.Config{Importer: packages}).Check("main", files, sources, &info))

	members, skipped := exported(must(packages.Import("gamutdb"))), skippedBlocks()
	for use, member := range info.Uses {
		if !slices.ContainsFunc(skipped, func(b block) bool { return b.contains(files.Position(use.Pos())) }) {
			delete(members, origin(member))
		}
	}
	return append([]string{}, slices.Sorted(maps.Values(members))...)
}

// origin returns the declaration of a member of a generic type.
func origin(member types.Object) types.Object {
	switch member := member.(type) {
	case *types.Func:
		return member.Origin()
	case *types.Var:
		return member.Origin()
	}
	return member
}

func exported(client *types.Package) map[types.Object]string {
	members := map[types.Object]string{}
	for _, name := range client.Scope().Names() {
		declared := client.Scope().Lookup(name)
		if _, isType := declared.(*types.TypeName); !isType || !declared.Exported() {
			members[declared] = name
			continue
		}
		for method := range types.NewMethodSet(types.NewPointer(declared.Type())).Methods() {
			members[origin(method.Obj())] = name + "." + method.Obj().Name()
		}
		if structure, ok := declared.Type().Underlying().(*types.Struct); ok {
			for field := range structure.Fields() {
				members[field] = name + "." + field.Name()
			}
		}
	}
	maps.DeleteFunc(members, func(member types.Object, _ string) bool { return !member.Exported() || member.Pkg() != client })
	return members
}

// block is a range of a source file. Its positions are a line and a column.
type block struct {
	file       string
	start, end [2]int
}

func (b block) contains(position token.Position) bool {
	at := []int{position.Line, position.Column}
	return position.Filename == b.file && slices.Compare(b.start[:], at) <= 0 && slices.Compare(at, b.end[:]) < 0
}

// skippedBlocks returns the parts of this driver that have not been executed.
func skippedBlocks() (skipped []block) {
	directory := must(os.MkdirTemp("", "coverage"))
	defer os.RemoveAll(directory)
	require(coverage.WriteMetaDir(directory) == nil && coverage.WriteCountersDir(directory) == nil, "no coverage data")
	profile := filepath.Join(directory, "profile")
	runGo("tool", "covdata", "textfmt", "-i", directory, "-o", profile)
	for line := range strings.Lines(string(must(os.ReadFile(profile)))) {
		if file, span, _ := strings.Cut(line, ":"); strings.HasSuffix(span, " 0\n") {
			b := block{file: filepath.Base(file)}
			must(fmt.Sscanf(span, "%d.%d,%d.%d", &b.start[0], &b.start[1], &b.end[0], &b.end[1]))
			skipped = append(skipped, b)
		}
	}
	return skipped
}

func runGo(arguments ...string) string {
	command := exec.Command("go", arguments...)
	command.Stderr = os.Stderr
	return string(must(command.Output()))
}
