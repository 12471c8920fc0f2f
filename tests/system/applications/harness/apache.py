"""Starts Apache without the machine's configuration."""
import shutil


def start_apache(application, modules, directives):
    """Serves the folder "www" in the data folder of an ApplicationTestCase class."""
    root = application.data / "www"
    root.mkdir(exist_ok=True)
    for folder in application.data, root:
        shutil.chown(folder, "www-data")
    lines = [
        *(f"LoadModule {name}_module /usr/lib/apache2/modules/mod_{name}.so"
          for name in ["mpm_event", "authz_core", *modules]),
        f"ServerName {application.url}", f"Listen 0.0.0.0:{application.port}", f"DocumentRoot {root}",
        "User www-data", "Group www-data", "DefaultRuntimeDir .", "PidFile apache.pid", "ErrorLog /dev/stderr",
        *directives]
    (application.data / "apache.conf").write_text("\n".join(lines) + "\n")
    application.start("apache2", "-D", "FOREGROUND", "-d", application.data, "-f", "apache.conf")
