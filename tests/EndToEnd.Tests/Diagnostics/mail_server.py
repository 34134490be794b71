"""Runs Debian's aiosmtpd on loopback, and prints each email as a line of JSON. It ends with its parent.

Usage: mail_server.py PORT smtps|smtp|smtp+insecure PEM_FILE MECHANISM
"""
import asyncio
import email
import email.policy
import json
import os
import ssl
import sys

from aiosmtpd.smtp import SMTP, AuthResult

port, scheme, pem, mechanism = sys.argv[1:]


class Printer:
    async def handle_DATA(self, server, session, envelope):
        message = email.message_from_bytes(envelope.content, policy=email.policy.default)
        print(json.dumps({
            "tls": server.transport.get_extra_info("ssl_object") is not None,
            "login": bool(session.authenticated),
            "recipients": envelope.rcpt_tos,
            "headers": {name: str(value) for name, value in message.items()},
            "body": message.get_content(),
        }), flush=True)
        return "250 OK"


def authenticate(server, session, envelope, used, login):
    is_right = (login.login.decode(), login.password.decode()) == ("ana@shop.test", os.environ["MAIL_PASSWORD"])
    return AuthResult(success=is_right, handled=False)


def new_session(tls):
    return SMTP(
        Printer(),
        hostname="mail.shop.test",
        tls_context=tls if scheme == "smtp" else None,
        authenticator=authenticate,
        auth_require_tls=False,
        auth_exclude_mechanism={"PLAIN", "LOGIN"} - {mechanism},
    )


async def serve():
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    if pem:
        tls.load_cert_chain(pem)
    parent = os.getppid()
    await asyncio.get_running_loop().create_server(
        lambda: new_session(tls), "127.0.0.1", int(port), ssl=tls if scheme == "smtps" else None)
    print("listening", flush=True)
    while os.getppid() == parent:
        await asyncio.sleep(1)


asyncio.run(serve())
