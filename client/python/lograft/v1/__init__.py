"""The messages of Lograft's protocol. Further modules that you generate, such as gRPC stubs, are found on ``sys.path``."""

import pkgutil

__path__ = pkgutil.extend_path(__path__, __name__)
