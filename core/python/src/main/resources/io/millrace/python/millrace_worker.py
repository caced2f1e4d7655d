"""Loads one module of a project, and answers Millrace's requests. PythonWorker.java describes the protocol."""

import ast
import importlib
import importlib.util
import json
import os
import signal
import struct
import sys
import textwrap
import traceback
import types

from millrace_signatures import DefinitionError, check_callable, options_of, signature_of

GREETING = b"\nmillrace worker 1\n"
LEFT_OUT = ".millrace-left-out"
LENGTHS = struct.Struct("<II")
MAX_MESSAGE_CHARS = 1_000
MIN_PYARROW = 14
ROOT = os.path.join(os.getcwd(), "")
PACKAGES = {"sklearn": "scikit-learn", "yaml": "pyyaml", "PIL": "pillow", "dateutil": "python-dateutil"}


def describe_error(error):
    """The message, and the innermost line in the project's own files."""
    places = [(frame.f_code.co_filename, line) for frame, line in traceback.walk_tb(error.__traceback__)]
    text = f"{type(error).__name__}: {error}".rstrip(": ")
    described = {}
    if isinstance(error, SyntaxError) and error.filename:
        places.append((error.filename, error.lineno or 1))
        text = f"{type(error).__name__}: {error.msg}"
    elif isinstance(error, DefinitionError):
        text, described["hint"] = str(error), error.hint
    elif isinstance(error, ModuleNotFoundError) and error.name:
        module = error.name.partition(".")[0]
        described["hint"] = install_hint(PACKAGES.get(module, module))
    elif isinstance(error, FileNotFoundError):
        described["hint"] = "A function runs in a copy of functions/, without its hidden files and those in SQL or Java."
    for file, line in places:
        if file.startswith(ROOT):
            described.update(file=file[len(ROOT) :].replace(os.sep, "/"), line=line)
    return {"message": text.replace(ROOT, "functions/")[:MAX_MESSAGE_CHARS], **described}


def install_hint(package):
    if sys.prefix == sys.base_prefix and not os.path.isdir(os.path.join(sys.prefix, "conda-meta")):
        return f"In the project's folder, run: python3 -m venv .venv && .venv/bin/pip install {package}"
    return f"Install it: {sys.executable} -m pip install {package}"


def refuse_left_out_files():
    """A file that does not fit the copy is there, but empty. FunctionFolder.java lists them."""
    if not os.path.exists(ROOT + LEFT_OUT):
        return
    with open(ROOT + LEFT_OUT, encoding="utf-8") as names:
        paths = {os.path.normpath(ROOT + name) for name in names.read().splitlines()}

    def check(event, arguments):
        if event == "open" and not isinstance(arguments[0], int):
            path = os.path.abspath(os.fsdecode(arguments[0]))
            if path in paths:
                raise DefinitionError(
                    f"{path} is not available, because the folder's files exceed 10 MB",
                    "Keep large data outside functions/, and open it by its absolute path.",
                )

    sys.addaudithook(check)


def import_file(name):
    top = name.partition(".")[0]
    found = importlib.util.find_spec(top)
    places = [found.origin or "", *(found.submodule_search_locations or [])] if found else [ROOT]
    if not any(place.startswith(ROOT) for place in places):
        raise DefinitionError(f"Python already has a module '{top}'", "Rename the file.")
    return importlib.import_module(name)


def import_statement(module_name, name, parameters):
    """The code of CREATE FUNCTION either defines the function, or is its body."""
    path = f"{ROOT}{module_name}.py"
    with open(path, encoding="utf-8") as file:
        tree = ast.parse(textwrap.dedent(file.read()), path)
    definitions = [node for node in tree.body if isinstance(node, (ast.FunctionDef, ast.AsyncFunctionDef))]
    own = [node.name for node in definitions if node.name.lower() == name.lower()]
    if not own:
        statements = (node for node in tree.body if node not in definitions)
        exits = (ast.Return, ast.Yield, ast.YieldFrom, ast.Raise)
        if not any(isinstance(node, exits) for statement in statements for node in ast.walk(statement)):
            raise DefinitionError(f"its code neither defines '{name}' nor returns a value", f"Write def {name}(...).")
        body, tree = tree.body, ast.parse(f"def body({', '.join(parameters)}): pass", path)
        tree.body[0].body = body
    module = sys.modules[module_name] = types.ModuleType(module_name)
    module.__file__ = path
    exec(compile(tree, path, "exec"), module.__dict__)
    return types.SimpleNamespace(**{name: getattr(module, own[-1] if own else "body")})


class Worker:
    def __init__(self):
        self.module = None
        self.calls = {}

    def load(self, request, _):
        if sys.version_info < (3, 9):
            raise DefinitionError(f"{sys.executable} is too old", "Install Python 3.9 or newer.")
        import pyarrow

        if int(pyarrow.__version__.partition(".")[0]) < MIN_PYARROW:
            raise DefinitionError(f"pyarrow {pyarrow.__version__} is too old", install_hint("--upgrade pyarrow"))
        sys.path.append(ROOT)
        refuse_left_out_files()
        if request["inline"]:
            self.module = import_statement(request["module"], **request["inline"])
        else:
            self.module = import_file(request["module"])
        return {}, b""

    def function(self, request):
        function = getattr(self.module, request["function"], None)
        if not callable(function):
            raise DefinitionError(f"its module has no function '{request['function']}'", "Check the name.")
        if options_of(function).get("arrays") == "numpy":
            importlib.import_module("numpy")
        return function

    def describe(self, request, _):
        function = self.function(request)
        count = request.get("parameterCount")
        signature = signature_of(function) if count is None else {}
        check_callable(function, len(signature["parameters"]) if count is None else count)
        return signature, b""

    def call(self, request, batch):
        key = repr(request)
        if key not in self.calls:
            from millrace_calls import BatchCall

            slice_seconds = min(1, request["seconds"] / 4)
            self.calls[key] = BatchCall(self.function(request), request, slice_seconds, describe_error)
        failures, results = self.calls[key](batch)
        return {"failures": failures}, results


def main():
    # What the function prints goes to the log, and must not reach the protocol's pipes.
    requests, replies = os.fdopen(os.dup(0), "rb"), os.fdopen(os.dup(1), "wb")
    os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
    os.dup2(2, 1)
    # Ctrl-C reaches the whole process group, and Millrace still finishes its epoch.
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    alarm = getattr(signal, "alarm", lambda seconds: None)
    replies.write(GREETING)
    replies.flush()
    worker = Worker()
    while lengths := requests.read(LENGTHS.size):
        header_length, body_length = LENGTHS.unpack(lengths)
        request, body = json.loads(requests.read(header_length)), requests.read(body_length)
        alarm(int(request["seconds"]) + 10)  # ends a call that hangs after Millrace was killed
        try:
            reply, body = getattr(worker, request["action"])(request, body)
        except BaseException as error:
            reply, body = {"error": describe_error(error)}, b""
        alarm(0)
        header = json.dumps(reply).encode()
        replies.write(LENGTHS.pack(len(header), len(body)) + header)
        replies.write(body)
        replies.flush()


if __name__ == "__main__":
    try:
        main()
    except Exception:
        traceback.print_exc()
        os._exit(1)
    os._exit(0)  # without waiting for the function's threads
