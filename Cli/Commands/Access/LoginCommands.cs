using System.CommandLine;
using Google.Protobuf;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Compose;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Access;

/// <summary><c>swarmctl login</c>: manages client certificates for contexts and the Docker API over TCP.</summary>
internal static class LoginCommands
{
    public static Command Create(GlobalOptions globals) => new("login", "Manage client certificates for contexts and the Docker API over TCP") { New(globals), List(globals), Revoke(globals) };

    private static Command New(GlobalOptions globals)
    {
        var name = new Argument<string>("NAME") { Description = "user name" };
        var readOnly = new Option<bool>("--read-only") { Description = "read-only access; join tokens and keys are hidden (the default role is equivalent to root on every node)" };
        var stacks = GrantCommands.StackOption();
        var valid = new Option<int>("--days") { Description = "certificate lifetime in days", DefaultValueFactory = _ => 365 };
        var directory = new Option<string>("--directory", "-d") { Description = "output directory for ca.pem, cert.pem and key.pem; use it as DOCKER_CERT_PATH", Required = true };
        var command = new Command("create", "Create a client certificate") { name, readOnly, stacks, valid, directory };
        command.SetAction(async (result, cancellationToken) =>
        {
            var path = result.GetValue(directory)!;
            if (File.Exists(Path.Combine(path, "key.pem")))
            {
                throw new CommandException($"--directory: {path} already contains key.pem; use another directory");
            }

            var created = await Client(globals, result).CreateLoginAsync(
                new CreateLoginRequest
                {
                    Name = result.GetValue(name)!,
                    IsReadOnly = result.GetValue(readOnly),
                    Stacks = { result.GetValue(stacks)! },
                    ValidSeconds = (long)TimeSpan.FromDays(result.GetValue(valid)).TotalSeconds,
                },
                cancellationToken: cancellationToken);
            try
            {
                Directory.CreateDirectory(path);
                Write(path, "ca.pem", created.CaCert);
                Write(path, "cert.pem", created.Cert);
                Write(path, "key.pem", created.Key);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                throw new CommandException($"--directory: {e.Message}");
            }

            globals.WriteResult(result, created.Login, created.Login.Serial);
        });
        return command;
    }

    private static Command List(GlobalOptions globals) => ListCommand.Create<Login>(
        globals,
        "logins",
        new TextTable("Serial", "Name", "Access", "Expires", "State"),
        async (result, cancellationToken) => (await Client(globals, result).ListLoginsAsync(
            new ListLoginsRequest { IncludeExpired = true }, cancellationToken: cancellationToken)).Logins,
        l => l.Serial,
        l => [l.Serial, l.Name, l.Stacks.Count > 0 ? GrantCommands.RoleOf(l.Stacks) : l.IsReadOnly ? "read-only" : "operator", l.ExpiresAt.ToDateTime().ToString("yyyy-MM-dd", null), StateOf(l)]);

    private static string StateOf(Login login)
    {
        if (login.RevokedAt is not null)
        {
            return "revoked";
        }

        return login.ExpiresAt.ToDateTimeOffset() > TimeProvider.System.GetUtcNow() ? "valid" : "expired";
    }

    private static Command Revoke(GlobalOptions globals) =>
        BatchCommand.Command(globals, "revoke", "Revoke client certificates by user name or serial number", "LOGIN", async (result, name, cancellationToken) =>
        {
            await Client(globals, result).RevokeLoginAsync(new RevokeLoginRequest { Login = name }, cancellationToken: cancellationToken);
            globals.Output.WriteLine(name);
        });

    private static Logins.LoginsClient Client(GlobalOptions globals, ParseResult result) => new(globals.Connect(result));

    private static void Write(string directory, string name, ByteString content)
    {
        using var file = LocalFiles.CreatePrivate(Path.Combine(directory, name));
        file.Write(content.Span);
    }
}
