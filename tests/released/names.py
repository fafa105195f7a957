# SPDX-License-Identifier: GPL-3.0-or-later
"""The public names with their parameters. As a program, it prints them.

Names are looked up as programs do, so one that has left `__all__` or moved behind an alias still counts.
"""

import ast
import inspect
import re
from functools import cache
from importlib import import_module
from pkgutil import walk_packages
from types import FunctionType, MethodType

import evote
from evote.encoding import Part
from support.public_api import PUBLIC_MODULES

# Documented as returned objects, without a module to import them from
RETURNED = ("DrawingTable", "SeatsRecord", "ListOutcome", "ReferenceVerdict", "Roll")
P = inspect.Parameter
BY_PLACE, BY_NAME = (P.POSITIONAL_ONLY, P.POSITIONAL_OR_KEYWORD), (P.POSITIONAL_OR_KEYWORD, P.KEYWORD_ONLY)


@cache
def returned(name):
    """Find a class wherever it lies."""
    for one in walk_packages(evote.__path__, "evote."):
        if one.name.startswith(("evote.__", "evote.cli", "evote.wizard", "evote.testing", "evote.web")):
            continue
        if inspect.isclass(found := getattr(import_module(one.name), name, None)):
            return found
    raise AttributeError(name)


def fields(kind):
    return {name for base in kind.__mro__ for name in inspect.get_annotations(base)}


def parameters(owner, name):
    """Return the parameters as a caller writes them, or None if it is nothing to call."""
    if not callable(value := getattr(owner, name, None)):
        return None
    found = list(inspect.signature(value).parameters.values())
    return (
        found[1:]
        if inspect.isclass(owner) and inspect.isfunction(inspect.getattr_static(owner, name))
        else found
    )


def written(found):
    bare = [
        one.replace(annotation=P.empty, default=P.empty if one.default is P.empty else ...) for one in found
    ]
    return str(inspect.Signature(bare)).replace("Ellipsis", "...")


def described(path, value, public, home=None):
    """Yield the lines of one name: `path(parameters)`, `path < base class`, or the path alone."""
    if not getattr(value, "__module__", "").startswith("evote") or not (
        inspect.isclass(value) or inspect.isfunction(value)
    ):
        yield path
        return
    made = home and (inspect.isfunction(value) or ("__init__" in vars(value) and not issubclass(value, Part)))
    made = made and value is not evote.BallotBox and not getattr(value, "_is_protocol", False)
    yield path + (written(parameters(home, value.__name__)) if made else "")
    if inspect.isfunction(value):
        return
    if issubclass(value, Exception):
        yield from (
            f"{path} < {public.get(base, 'builtins.' + base.__name__)}"
            for base in value.__bases__
            if base in public or base.__module__ == "builtins"
        )
    bases = (
        [value]
        if issubclass(value, Exception)
        else [one for one in value.__mro__ if one in public or one.__module__ == value.__module__]
    )
    names = {name for base in bases for name in (*vars(base), *inspect.get_annotations(base))} | set(
        getattr(value, "__members__", ())
    )
    for name in sorted(names):
        if not name.startswith(("_", "model_", "test_")):
            method = isinstance(getattr(value, name, None), FunctionType | MethodType) and name not in fields(
                value
            )
            yield f"{path}.{name}" + (written(parameters(value, name)) if method else "")


def today():
    names = [(door, name) for door in PUBLIC_MODULES for name in getattr(import_module(door), "__all__", ())]
    public = {}
    for door, name in names:
        if inspect.isclass(value := getattr(import_module(door), name)):
            public.setdefault(value, f"{door}.{name}")
    for door, name in names:
        if door != "evote" and getattr(evote, name, None) is getattr(import_module(door), name):
            yield f"{door}:{name}"  # described under `evote`
        else:
            yield from described(
                f"{door}:{name}", getattr(import_module(door), name), public, import_module(door)
            )
    for name in import_module("evote.opaque").__all__:  # their members may change
        yield f"evote.opaque:{name}"
    for name in RETURNED:
        yield from described(f"returned:{name}", returned(name), public)


def changes(then, now):
    """Yield what a call that fitted the parameters of then would no longer fit."""
    then = ast.parse(f"def f{then}: pass").body[0].args
    by_place, kinds = [one.arg for one in (*then.posonlyargs, *then.args)], {one.kind for one in now}
    optional = {
        *by_place[len(by_place) - len(then.defaults) :],
        *(one.arg for one, usual in zip(then.kwonlyargs, then.kw_defaults, strict=True) if usual),
    }
    places, names = (
        [one for one in now if one.kind in BY_PLACE],
        {one.name for one in now if one.kind in BY_NAME},
    )
    only = len(then.posonlyargs)
    for at, name in enumerate(by_place):
        if at >= only and name not in names:
            yield f"the parameter {name} is gone or renamed"
        elif at >= len(places) or (at >= only and places[at].name != name):
            yield f"the parameter {name} has left place {at + 1}"
    for one in then.kwonlyargs:
        if one.arg not in names and P.VAR_KEYWORD not in kinds:
            yield f"the parameter {one.arg} is gone or renamed"
    for star, kind in ((then.vararg, P.VAR_POSITIONAL), (then.kwarg, P.VAR_KEYWORD)):
        if star and kind not in kinds:
            yield f"the parameters *{star.arg} are gone"
    given = {*by_place, *(one.arg for one in then.kwonlyargs)} - optional
    given |= {one.name for one, name in zip(places[:only], by_place, strict=False) if name not in optional}
    for one in now:
        if one.default is P.empty and one.kind in (*BY_PLACE, *BY_NAME) and one.name not in given:
            yield f"the parameter {one.name} is newly required"


def missed(line):
    """Yield what a program that relies on a release's line would miss today."""
    door, name, member, then, base = re.fullmatch(
        r"([\w.]+):(\w+)(?:\.(\w+))?(\(.*\))?(?: < (.+))?", line
    ).groups()
    shown = ".".join(filter(None, (door, name, member))).removeprefix("returned.")
    try:
        value = returned(name) if door == "returned" else getattr(import_module(door), name)
    except (ImportError, AttributeError):
        yield f"{shown} is gone"
        return
    if member and not (hasattr(value, member) or member in fields(value)):
        yield f"{shown} is gone"
    elif base and not issubclass(
        value, getattr(import_module(base.rpartition(".")[0]), base.rpartition(".")[2], ())
    ):
        yield f"{shown} is no longer a {base}"
    elif then:
        now = parameters(value, member) if member else parameters(import_module(door), name)
        yield from (
            f"{shown}: {one}"
            for one in (["it can no longer be called"] if now is None else changes(then, now))
        )


if __name__ == "__main__":
    print("\n".join(today()))
