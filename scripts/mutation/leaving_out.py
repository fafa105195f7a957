# SPDX-License-Identifier: GPL-3.0-or-later
"""All mutants of a program in one program: every check, every part of a condition and every hashed item can be left out
at run time.

`raise X` becomes `if not __mutant__.lives(17): raise X`; a condition `a or b` becomes
`__mutant__.chosen(18, a or b, lambda: b, lambda: a)`; an item `x` of a hashed list `*__mutant__.kept(20, (x,))`.
So one import serves all mutants, and a test is tried only where leaving something out makes a difference to it.
"""

from __future__ import annotations

import ast
import copy
import re
from collections import Counter
from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import dataclass
from importlib.machinery import ModuleSpec, PathFinder, SourceFileLoader
from types import CodeType, ModuleType
from typing import Any

HASHES = {"challenge", "framed_digest", "DecryptionContext", "sha256"}
LISTS = ast.Tuple | ast.List | ast.Set
CHECKS = re.compile(r"(?!verify_type$)_*(verify|check|require|audit|fail|raise)(_\w+)?")
NO_REFUSALS = {
    "AssertionError", "NotEligible", "ParameterError", "StateError", "StorageError", "ValueError", "unreadable",
}  # fmt: skip
"""Errors that say nothing of evidence, and a function that makes one. Every other error is a refusal."""
MOVED = "with"
BOUNDS = {ast.Lt: ast.LtE, ast.LtE: ast.Lt, ast.Gt: ast.GtE, ast.GtE: ast.Gt}
Variant = tuple[str, ast.expr]


@dataclass(frozen=True, slots=True)
class Mutant:
    """One thing left out, or a bound moved by one.

    Attributes:
        kind: "check", "condition" or "item".
        name: Module, function and what is left out; stays the same when lines move.
    """

    kind: str
    name: str


class Question:
    """`__mutant__` in the changed program: which mutant lives, and to which of them a test could be sensitive."""

    def __init__(self) -> None:
        self.living = -1
        self.watching = False
        self.reached: set[int] = set()
        self.passed: set[int] = set()

    def lives(self, number: int) -> bool:
        """Tell whether a mutant lives."""
        self.reached.add(number)
        return number == self.living

    def kept(self, number: int, items: Any) -> Any:
        """Return what is hashed, or nothing of it."""
        return items[:0] if self.lives(number) else items

    def called(self, number: int, check: Callable[[], object], *papers: Any) -> None:
        """Call a check, which is of interest where it refuses, or writes a finding into a step or report."""
        self.passed.add(number)
        if number == self.living:
            return
        before = [len(paper.failures) for paper in papers]
        try:
            check()
        except BaseException:
            self.reached.add(number)
            raise
        if before != [len(paper.failures) for paper in papers]:
            self.reached.add(number)

    def chosen(self, number: int, value: object, *others: Callable[[], object]) -> object:
        """Return the value of a condition, or that of one of its variants."""
        if 0 <= self.living - number < len(others):
            return others[self.living - number]()
        if self.watching:
            for place, other in enumerate(others, number):
                if place not in self.reached and _differs(value, other):
                    self.reached.add(place)
        return value


def _differs(value: object, other: Callable[[], object]) -> bool:
    try:
        return bool(value) != bool(other())
    except Exception:  # noqa: BLE001 - what cannot be computed differs
        return True


def called(node: ast.AST | None) -> str:
    """Return the bare name of what is called, or ""."""
    if not isinstance(node, ast.Call):
        return ""
    return node.func.attr if isinstance(node.func, ast.Attribute) else getattr(node.func, "id", "")


def changed(node: Any, **fields: object) -> Any:
    """Return a node with some fields replaced."""
    new = copy.copy(node)
    for name, value in fields.items():
        setattr(new, name, value)
    return new


def without(items: Sequence[Any], place: int) -> list[Any]:
    """Return a list with one item less."""
    return [*items[:place], *items[place + 1 :]]


def put(items: Sequence[Any], place: int, item: object) -> list[Any]:
    """Return a list with one item replaced."""
    return [*items[:place], item, *items[place + 1 :]]


def variants(test: ast.expr) -> Iterator[Variant]:
    """Yield a condition with one part less, or with one bound moved, and what was done to it."""
    if isinstance(test, ast.BoolOp):
        for place, part in enumerate(test.values):
            rest = without(test.values, place)
            yield f"without `{ast.unparse(part)}`", changed(test, values=rest) if len(rest) > 1 else rest[0]
            for note, new in variants(part):
                yield note, changed(test, values=put(test.values, place, new))
    elif isinstance(test, ast.UnaryOp):
        for note, new in variants(test.operand):
            yield note, changed(test, operand=new)
    elif isinstance(test, ast.Compare):
        yield from _comparisons(test)
    elif called(test) in {"all", "any"} and isinstance(test.args[0], ast.GeneratorExp):
        (found,) = test.args
        for note, new in variants(found.elt):
            yield note, changed(test, args=[changed(found, elt=new)])
        first = found.generators[0]
        for note, new in _shorter(first.iter):
            generators = [changed(first, iter=new), *found.generators[1:]]
            yield note, changed(test, args=[changed(found, generators=generators)])


def _comparisons(test: ast.Compare) -> Iterator[Variant]:
    terms = [test.left, *test.comparators]
    for place, op in enumerate(test.ops):
        if type(op) in BOUNDS:
            new = changed(test, ops=put(test.ops, place, BOUNDS[type(op)]()))
            yield f"{MOVED} `{ast.unparse(new)}`", new
    if len(test.ops) > 1:
        for links in (slice(1, None), slice(None, -1)):
            part = terms[links]
            new = changed(test, left=part[0], ops=test.ops[links], comparators=part[1:])
            yield f"only `{ast.unparse(new)}`", new
    elif all(isinstance(term, ast.Tuple) for term in terms):
        for place, item in enumerate(terms[0].elts):
            left, right = (changed(term, elts=without(term.elts, place)) for term in terms)
            yield f"without `{ast.unparse(item)}`", changed(test, left=left, comparators=[right])
    else:
        for note, new in _shorter(test.left):
            yield note, changed(test, left=new)


def _shorter(display: ast.expr) -> Iterator[Variant]:
    if isinstance(display, LISTS):
        for place, item in enumerate(display.elts):
            yield f"without `{ast.unparse(item)}`", changed(display, elts=without(display.elts, place))


def refuses(node: ast.AST) -> bool:
    """Tell whether a statement refuses evidence."""
    if isinstance(node, ast.Expr):
        return called(node.value) == "fail"
    if not isinstance(node, ast.Raise) or node.exc is None:
        return False
    return called(node.exc) not in NO_REFUSALS if called(node.exc) else ast.unparse(node.exc) == "error"


class Schemata(ast.NodeTransformer):
    """Puts the mutants of one module into its tree."""

    def __init__(self, module: str, mutants: list[Mutant]) -> None:
        self.scope = [module.removeprefix("evote.")]
        self.proving = self.scope[0].startswith(("verify.", "_core.protocol.", "_core.proofs."))
        self.mutants = mutants
        self.names: Counter[str] = Counter()
        self.hashing = self.judging = False

    def asked(self, method: str, kind: str, note: str, *arguments: ast.expr) -> ast.expr:
        """Register a mutant; return the call that asks for it."""
        text = " ".join(note.split())
        name = f"{'.'.join(self.scope)}: {text if len(text) <= 110 else text[:108] + '…`'}"
        self.names[name] += 1
        name += f" ({self.names[name]})" if self.names[name] > 1 else ""
        self.mutants.append(Mutant(kind, name))
        question = ast.Attribute(ast.Name("__mutant__", ast.Load()), method, ast.Load())
        return ast.Call(question, [ast.Constant(len(self.mutants) - 1), *arguments], [])

    def visit_ClassDef(self, node: ast.ClassDef) -> ast.AST:
        """Go into a class."""
        self.scope.append(node.name)
        node.body = [self.visit(one) for one in node.body]
        self.scope.pop()
        return node

    def visit_FunctionDef(self, node: ast.FunctionDef) -> ast.AST:
        """Go into a function; its annotations and defaults stay."""
        before = self.hashing, self.judging
        self.hashing = any(called(part) in HASHES for part in ast.walk(node))
        self.judging = self.proving and isinstance(node.returns, ast.Name) and node.returns.id == "bool"
        self.scope.append(node.name)
        node.body = [self.visit(one) for one in node.body]
        self.scope.pop()
        self.hashing, self.judging = before
        return node

    def visit_AnnAssign(self, node: ast.AnnAssign) -> ast.AST:
        """Leave fields of classes, and constants, as they are."""
        return node

    def visit_Raise(self, node: ast.Raise) -> ast.AST:
        """Let a refusal be left out."""
        if not refuses(node):
            return node
        asked = self.asked("lives", "check", f"without `{ast.unparse(node)}`")
        return ast.If(ast.UnaryOp(ast.Not(), asked), [node], [])

    def visit_Expr(self, node: ast.Expr) -> ast.AST:
        """Let the call of a check be left out."""
        name, note = called(node.value), f"without `{ast.unparse(node)}`"
        self.generic_visit(node)
        if not CHECKS.fullmatch(name):
            return node
        if any(
            isinstance(part, ast.NamedExpr) for part in ast.walk(node)
        ):  # a lambda would hide the name it binds
            return ast.If(ast.UnaryOp(ast.Not(), self.asked("lives", "check", note)), [node], [])
        papers = [
            one
            for one in ast.walk(node.value)
            if isinstance(one, ast.Name) and one.id.endswith(("step", "report"))
        ]
        return ast.Expr(self.asked("called", "check", note, _later(node.value), *papers))

    def visit_If(self, node: ast.If) -> ast.AST:
        """Let parts of a refusal's condition be left out."""
        found = list(variants(node.test)) if any(map(refuses, node.body)) else []
        self.generic_visit(node)
        node.test = self.varied(node.test, found)
        return node

    def visit_Return(self, node: ast.Return) -> ast.AST:
        """Let a verdict be always the same, or parts of it be left out."""
        if not self.judging or node.value is None:
            return self.generic_visit(node)
        found = (
            []
            if ast.unparse(node.value) == "True"
            else [(f"`return True` for `{ast.unparse(node)}`", ast.Constant(True))]
        )
        node.value = self.varied(node.value, found + list(variants(node.value)))
        return node

    def varied(self, test: ast.expr, found: Sequence[Variant]) -> ast.expr:
        """Return a condition that can be one of its variants."""
        found = [one for one in found if self.proving or not one[0].startswith(MOVED + " ")]
        if not found:
            return test
        asked, *_ = [self.asked("chosen", "condition", note) for note, _ in found]
        asked.args += [test, *(_later(new) for _, new in found)]
        return asked

    # What is hashed

    def visit_Assign(self, node: ast.Assign) -> ast.AST:
        """Let items of a list that will be hashed be left out."""
        self.generic_visit(node)
        if self.hashing and isinstance(node.targets[0], ast.Name):
            if isinstance(node.value, ast.ListComp):
                self.hashed_list(node.value.elt)
            self.hashed_list(node.value)
        return node

    def visit_Call(self, node: ast.Call) -> ast.AST:
        """Let arguments of a hash be left out."""
        self.generic_visit(node)
        if called(node) in HASHES or ast.unparse(node.func) == "state.update":
            node.args = [self.hashed(one) for one in node.args[:2]] + node.args[2:]
        return node

    def hashed_list(self, node: ast.expr) -> None:
        """Let every item of a list that is written out be left out."""
        if isinstance(node, ast.Tuple | ast.List):
            node.elts = [self.hashed_item(one) for one in node.elts]

    def hashed_item(self, item: ast.expr) -> ast.expr:
        """Return an item of a list that can be left out."""
        starred = isinstance(item, ast.Starred) and not isinstance(item.value, ast.GeneratorExp)
        items = item.value if starred else ast.Tuple([item], ast.Load())
        return ast.Starred(self.asked("kept", "item", f"without `{ast.unparse(item)}`", items), ast.Load())

    def hashed(self, node: ast.expr) -> ast.expr:
        """Return what is hashed, or a term of it, so that every item of it can be left out."""
        if isinstance(node, ast.Tuple | ast.List):
            self.hashed_list(node)
        elif isinstance(node, ast.BinOp) and isinstance(node.op, ast.Add):
            node.left, node.right = self.hashed(node.left), self.hashed(node.right)
        else:
            note = f"without `{ast.unparse(node)}`"
            items = ast.Tuple([ast.Starred(node, ast.Load())], ast.Load()) if _is_generator(node) else node
            return self.asked("kept", "item", note, items)
        return node


def _is_generator(node: ast.expr) -> bool:
    return isinstance(node, ast.GeneratorExp)


def _later(value: ast.expr) -> ast.expr:
    return ast.Lambda(ast.arguments([], [], None, [], [], None, []), value)


class Loader(SourceFileLoader):
    """Loads a module with all its mutants in it."""

    mutants: list[Mutant]

    def get_code(self, fullname: str) -> CodeType:
        """Compile the source anew, never from a cache."""
        path = self.get_filename(fullname)
        tree = Schemata(fullname, self.mutants).visit(ast.parse(self.get_data(path)))
        return compile(ast.fix_missing_locations(tree), path, "exec", dont_inherit=True)


class Finder:
    """Finds the modules of some packages of `evote`, but for a few; goes first into `sys.meta_path`."""

    def __init__(self, packages: Sequence[str], untouched: Collection[str] = ()) -> None:
        self.prefixes = tuple(f"evote.{package}." for package in packages)
        self.untouched = {f"evote.{module}" for module in untouched}
        self.mutants: list[Mutant] = []

    def find_spec(
        self, name: str, path: Sequence[str] | None = None, target: ModuleType | None = None
    ) -> ModuleSpec | None:
        """Return where a module is, and that it is loaded with its mutants."""
        if not name.startswith(self.prefixes) or name in self.untouched:
            return None
        spec = PathFinder.find_spec(name, path, target)
        if spec is not None and spec.origin:
            spec.loader = Loader(name, spec.origin)
            spec.loader.mutants = self.mutants
        return spec
