"""TLS and credentials."""

import base64
import logging
import os
from collections.abc import Callable
from dataclasses import dataclass, field, replace
from pathlib import Path

from ._errors import LograftError


def _as_utf8(file: Path) -> bytes:
    """The content without a byte order mark. A zero byte is refused too, because UTF-16 is full of them."""
    refusal = UnicodeError(f"the file {file.name} is not UTF-8 text; save it as UTF-8")
    try:
        text = file.read_bytes().decode("utf-8-sig")
    except UnicodeDecodeError:
        raise refusal from None
    if "\0" in text:
        raise refusal
    return text.encode()


@dataclass(frozen=True)
class Security:
    """TLS, and at most one way to sign in: a password, a token or a certificate. Certificates and keys are PEM."""

    ca: bytes | None = field(default=None, repr=False)
    """The authorities to trust. None: gRPC's public authorities."""
    user: str | None = None
    password: str | None = field(default=None, repr=False)
    token: str | Callable[[], str] | None = field(default=None, repr=False)
    """A function is called about once a second, on any thread. It keeps its token, and gets a new one before that expires."""
    certificate: bytes | None = field(default=None, repr=False)
    key: bytes | None = field(default=None, repr=False)

    def __post_init__(self) -> None:
        if (self.user is None) != (self.password is None):
            raise LograftError("INVALID_CONFIG", "a user and a password are needed together")
        if (self.certificate is None) != (self.key is None):
            raise LograftError("INVALID_CONFIG", "a certificate and its key are needed together")

    @classmethod
    def from_directory(cls, directory: str | os.PathLike[str]) -> "Security":
        """Reads a directory that `lograft security` wrote, as the option --security does."""
        files = Path(directory)

        def read(name: str) -> bytes | None:
            return _as_utf8(files / name) if (files / name).exists() else None

        def line(name: str) -> str | None:
            content = read(name)
            return None if content is None else content.decode().split("\n")[0].removesuffix("\r")

        try:
            if (token := line("token")) == "":
                raise LograftError("INVALID_CONFIG", f"{files / 'token'} is empty")
            own = "tls" if (files / "tls.crt").exists() else "admin"
            return cls(
                ca=_as_utf8(files / "ca.crt"),
                user=line("user") if (files / "password").exists() else None,
                password=line("password"),
                token=token,
                certificate=read(f"{own}.crt"),
                key=read(f"{own}.key"),
            )
        except (OSError, UnicodeError) as error:
            raise LograftError("INVALID_CONFIG", f"{files} is not a usable security directory: {error}") from error


class SecurityFiles:
    """Reads a directory again for each use. While its files are being replaced, their last usable content counts."""

    def __init__(self, directory: str | os.PathLike[str]) -> None:
        self._directory = directory
        self._last = Security.from_directory(directory)
        self._has_warned = False

    def current(self) -> Security:
        try:
            self._last, self._has_warned = Security.from_directory(self._directory), False
        except LograftError as error:
            if not self._has_warned:
                self._has_warned = True
                logging.getLogger("lograft").warning("the earlier credentials stay in use: %s", error)
        return self._last


def with_current_token(security: Security | None) -> Security | None:
    if security is None or not callable(security.token):
        return security
    try:
        token = security.token()
    except Exception as error:
        raise LograftError("UNAVAILABLE", f"the function for the token has failed: {error!r}") from error
    if not isinstance(token, str):
        raise LograftError("INVALID_CONFIG", f"the function for the token has returned {type(token).__name__}, not str")
    return replace(security, token=token)


def authorization(security: Security) -> list[tuple[str, str]]:
    """The metadata that signs a call in."""
    if isinstance(security.token, str):
        if not (security.token.isascii() and security.token.isprintable()):
            raise LograftError("INVALID_CONFIG", "the token is not one line of printable ASCII")
        return [("authorization", f"Bearer {security.token}")]
    if security.user is not None:
        login = base64.b64encode(f"{security.user}:{security.password}".encode()).decode()
        return [("authorization", f"Basic {login}")]
    return []
