"""The locations of the sample client applications and of the Node.js modules that they need."""
import os

from lib.cluster import ROOT

APPLICATIONS = ROOT / "test/integration/clients/apps"
NODE_PATHS = (*filter(None, os.environ.get("NODE_PATH", "").split(":")), ROOT / "build/node/node_modules",
              "/usr/share/nodejs", "/usr/local/lib/node_modules", "/usr/lib/node_modules")
