// Mutate rewrites Go files in place so that they hold every mutant of the rule in ../../README.md. Lines keep their numbers.
//
//	mutate FILE...
//
// A mutant's name is FILE:LINE:COLUMN:KIND. The rewritten code asks package mutant about a name only where that mutant
// would act differently from the original, so the same question tells which mutants a run has reached.
package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"log"
	"os"
	"regexp"
	"sort"
	"strings"
)

var (
	// Without these calls a program only prints less, checks less, or unlocks a mutex that it does not hold.
	keptCall   = regexp.MustCompile(`^(?i:panic|fatal|log|debug|info|warn|warning|error|print)f?$|^R?Lock$`)
	syncCall   = regexp.MustCompile(`(?i)sync|flush`)
	boundaries = map[token.Token]string{token.LSS: "Less", token.LEQ: "AtMost", token.GTR: "More", token.GEQ: "AtLeast"}
)

// An edit replaces some bytes of the source, or none.
type edit struct {
	offset, length int
	text           string
}

type rewriter struct {
	files *token.FileSet
	edits []edit
	// What encloses a node, from the outside in. A parent adds to it before its child is visited.
	wrappers map[ast.Node][][2]string
	path     []ast.Node
}

func (r *rewriter) replace(at token.Pos, length int, text string) {
	r.edits = append(r.edits, edit{r.files.Position(at).Offset, length, text})
}

// wrap puts text around a node. %q in it stands for the mutant's name.
func (r *rewriter) wrap(node ast.Node, at token.Pos, kind, before, after string) {
	name := strings.NewReplacer("%q", fmt.Sprintf(`"%s:%s"`, r.files.Position(at), kind))
	r.wrappers[node] = append(r.wrappers[node], [2]string{name.Replace(before), name.Replace(after)})
}

// calledName is empty for anything but the call of a named function.
func calledName(expression ast.Expr) string {
	if call, ok := expression.(*ast.CallExpr); ok {
		switch function := call.Fun.(type) {
		case *ast.Ident:
			return function.Name
		case *ast.SelectorExpr:
			return function.Sel.Name
		}
	}
	return ""
}

func isKeptCall(statement ast.Stmt) bool {
	call, ok := statement.(*ast.ExprStmt)
	return ok && keptCall.MatchString(calledName(call.X))
}

func (r *rewriter) guard(statement *ast.IfStmt) {
	for _, inner := range statement.Body.List {
		if statement.Else == nil && !isKeptCall(inner) {
			r.wrap(statement.Cond, statement.Pos(), "guard", "(", ") && !mutant.On(%q)")
			return
		}
	}
}

func (r *rewriter) operator(binary *ast.BinaryExpr) {
	if function, ok := boundaries[binary.Op]; ok {
		r.wrap(binary, binary.OpPos, "boundary", "mutant."+function+"(%q, ", ")")
		r.replace(binary.OpPos, len(binary.Op.String()), ",")
	}
	neutral, ok := map[token.Token]string{token.LAND: " || mutant.On(%q))", token.LOR: " && !mutant.On(%q))"}[binary.Op]
	for _, operand := range []ast.Expr{binary.X, binary.Y} {
		if inner, isBinary := operand.(*ast.BinaryExpr); ok && !(isBinary && inner.Op == binary.Op) {
			r.wrap(operand, operand.Pos(), "operand", "((", ")"+neutral)
		}
	}
}

func isField(expression ast.Expr) bool {
	if element, ok := expression.(*ast.IndexExpr); ok {
		return isField(element.X)
	}
	_, ok := expression.(*ast.SelectorExpr)
	return ok
}

func (r *rewriter) statements(list []ast.Stmt) {
	for _, statement := range list {
		skip := false
		switch s := statement.(type) {
		case *ast.ExprStmt:
			skip = !isKeptCall(s)
		case *ast.DeferStmt, *ast.GoStmt, *ast.SendStmt:
			skip = true
		case *ast.IncDecStmt:
			skip = isField(s.X)
		case *ast.AssignStmt:
			target, ok := s.Lhs[0].(*ast.Ident)
			skip = s.Tok != token.DEFINE && (isField(s.Lhs[0]) || ok && target.Name == "_")
		}
		if skip {
			r.wrap(statement, statement.Pos(), "skip", "if !mutant.On(%q) { ", " }")
		}
	}
}

// sync takes an expression whose value is assigned to err or returned.
func (r *rewriter) sync(values []ast.Expr) {
	if len(values) == 1 && syncCall.MatchString(calledName(values[0])) {
		r.wrap(values[0], values[0].Pos(), "sync", "mutant.Unless(%q, func() error { return ", " })")
	}
}

func (r *rewriter) returnsOnlyError() bool {
	for i := len(r.path) - 1; ; i-- {
		var results *ast.FieldList
		switch function := r.path[i].(type) {
		case *ast.FuncDecl:
			results = function.Type.Results
		case *ast.FuncLit:
			results = function.Type.Results
		default:
			continue
		}
		return results.NumFields() == 1 && fmt.Sprint(results.List[0].Type) == "error"
	}
}

// visit is called before a node's children, and with nil after them.
func (r *rewriter) visit(node ast.Node) bool {
	if node == nil {
		node, r.path = r.path[len(r.path)-1], r.path[:len(r.path)-1]
		for i := len(r.wrappers[node]) - 1; i >= 0; i-- {
			r.replace(node.End(), 0, r.wrappers[node][i][1])
		}
		return true
	}
	switch n := node.(type) {
	case *ast.GenDecl:
		return false // it may need constants
	case *ast.IfStmt:
		r.guard(n)
	case *ast.BinaryExpr:
		r.operator(n)
	case *ast.BlockStmt:
		r.statements(n.List)
	case *ast.CaseClause:
		r.statements(n.Body)
	case *ast.CommClause:
		r.statements(n.Body)
	case *ast.AssignStmt:
		if len(n.Lhs) == 1 && fmt.Sprint(n.Lhs[0]) == "err" {
			r.sync(n.Rhs)
		}
	case *ast.ReturnStmt:
		if r.returnsOnlyError() {
			r.sync(n.Results)
		}
	}
	for _, wrapper := range r.wrappers[node] {
		r.replace(node.Pos(), 0, wrapper[0])
	}
	r.path = append(r.path, node)
	return true
}

func rewrite(path string) error {
	source, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	r := rewriter{files: token.NewFileSet(), wrappers: map[ast.Node][][2]string{}}
	file, err := parser.ParseFile(r.files, path, source, parser.SkipObjectResolution)
	if err != nil {
		return err
	}
	if ast.Inspect(file, r.visit); len(r.edits) == 0 {
		return nil
	}
	r.replace(file.Name.End(), 0, `; import "mutants/mutant"`)
	// An operator is replaced before its operands are visited, but what closes the left one must come first.
	sort.SliceStable(r.edits, func(i, j int) bool {
		a, b := r.edits[i], r.edits[j]
		return a.offset < b.offset || a.offset == b.offset && a.length < b.length
	})
	var result []byte
	done := 0
	for _, e := range r.edits {
		result = append(append(result, source[done:e.offset]...), e.text...)
		done = e.offset + e.length
	}
	return os.WriteFile(path, append(result, source[done:]...), 0o644)
}

func main() {
	for _, path := range os.Args[1:] {
		if err := rewrite(path); err != nil {
			log.Fatal(err)
		}
	}
}
