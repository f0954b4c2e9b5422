"""Runs Django's built-in migrations and schema changes on a custom model. Arguments: HOST PORT USER PASSWORD."""
import sys

import django
import pymysql
from django.conf import settings

host, port, user, password = sys.argv[1:]
pymysql.version_info = (1, 4, 3, "final", 0)  # Django requires a recent version of mysqlclient.
pymysql.install_as_MySQLdb()
connection = pymysql.connect(host=host, port=int(port), user=user, password=password)
connection.cursor().execute("DROP DATABASE IF EXISTS app_django")
connection.cursor().execute("CREATE DATABASE app_django CHARACTER SET utf8mb4")
settings.configure(
    DATABASES={"default": {"ENGINE": "django.db.backends.mysql", "NAME": "app_django", "HOST": host, "PORT": port,
                           "USER": user, "PASSWORD": password, "OPTIONS": {"charset": "utf8mb4"}}},
    INSTALLED_APPS=["django.contrib.contenttypes", "django.contrib.auth", "django.contrib.sessions"],
    DEFAULT_AUTO_FIELD="django.db.models.BigAutoField", USE_TZ=True, SECRET_KEY="x")
django.setup()

from django.contrib.auth.models import Group, User  # noqa: E402
from django.core.management import call_command  # noqa: E402
from django.db import IntegrityError, models, transaction  # noqa: E402
from django.db import connection as db  # noqa: E402

call_command("migrate", verbosity=0)
ann = User.objects.create_user("ann", "ann@example.com", "pw")
ann.groups.add(Group.objects.create(name="readers 📚"))
assert User.objects.filter(groups__name__startswith="readers").get() == ann and ann.check_password("pw")
try:
    with transaction.atomic():
        User.objects.create_user("ann")
    raise AssertionError("a duplicate user was accepted")
except IntegrityError:
    pass


class Loan(models.Model):
    title = models.CharField(max_length=50)
    extra = models.JSONField(default=dict)

    class Meta:
        app_label = "auth"


with db.schema_editor() as editor:
    editor.create_model(Loan)
    fee = models.DecimalField(max_digits=8, decimal_places=2, null=True)
    fee.set_attributes_from_name("fee")
    editor.add_field(Loan, fee)
    editor.add_index(Loan, models.Index(fields=["title"], name="by_title"))
Loan.objects.create(title="Part 1", extra={"n": 1})
assert Loan.objects.filter(extra__n=1).count() == 1
call_command("migrate", "sessions", "zero", verbosity=0)
assert "django_session" not in db.introspection.table_names()
connection.cursor().execute("DROP DATABASE app_django")
print("ok")
