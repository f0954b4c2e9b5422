"""Looks at an endpoint as a load balancer does, and as a client does that verifies the server."""
import contextlib
import http.client
import socket
import ssl

import pymysql


def readiness(port, host="127.0.0.1"):
    """Returns the HTTP status of a readiness check, or None if there is no HTTP response."""
    with contextlib.closing(http.client.HTTPConnection(host, port, timeout=10)) as connection, contextlib.suppress(OSError, http.client.HTTPException):
        connection.request("GET", "/")
        return connection.getresponse().status


def verified_query(address, ca, sql="SELECT @@aurora_server_id", name=None, password="secret"):
    """Runs `sql` with VERIFY_IDENTITY and the PEM text `ca`, as if the DNS name `name` led to `address`. Returns the rows."""
    context = ssl.create_default_context(cadata=ca)
    context.verify_flags |= ssl.VERIFY_X509_STRICT
    connection = pymysql.connect(host=name or address[0], user="admin", password=password, ssl=context, autocommit=True, read_timeout=10, defer_connect=True)
    connection.connect(socket.create_connection(address, 3))
    with contextlib.closing(connection), connection.cursor() as cursor:
        cursor.execute(sql)
        return cursor.fetchall()
