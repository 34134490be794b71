using System.CommandLine;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Contracts;
using AccessClient = SwarmOrleans.Contracts.Access.AccessClient;

namespace SwarmOrleans.Cli.Commands.Access;

/// <summary><c>swarmctl access</c>: manages web console tokens.</summary>
internal static class AccessCommands
{
    private static readonly (string Word, AccessRole Role)[] Roles = [("read-only", AccessRole.ReadOnly), ("deployer", AccessRole.Deployer), ("operator", AccessRole.Operator)];

    public static Command Create(GlobalOptions globals) => new("access", "Manage access tokens for the web console")
    {
        List(globals), Issue(globals), Revoke(globals),
    };

    private static AccessClient Client(GlobalOptions globals, ParseResult result) => new(globals.Connect(result));

    private static Command List(GlobalOptions globals) => ListCommand.Create<AccessToken>(
        globals,
        "access tokens",
        new TextTable("ID", "Name", "Role", "Created", "Expires", "Used") { Optional = ["Created"] },
        async (result, cancellationToken) =>
            (await Client(globals, result).ListAccessTokensAsync(new ListAccessTokensRequest(), cancellationToken: cancellationToken)).Tokens,
        t => t.Id,
        t => [t.Id, t.Name, (t.Stacks.Count > 0 ? GrantCommands.RoleOf(t.Stacks) : Spell(t.Role)) + (t.AllowsExec ? "+exec" : ""), Text.Time(t.CreatedAt), Text.Time(t.ExpiresAt), t.Once ? t.UsedAt is null ? "not yet" : Text.Time(t.UsedAt) : ""]);

    private static Command Issue(GlobalOptions globals)
    {
        var name = new Argument<string>("NAME") { Description = "user name, recorded with each change" };
        var role = new Option<string>("--role") { Description = "role of the token: read-only, deployer or operator", DefaultValueFactory = _ => "read-only" };
        var stacks = GrantCommands.StackOption();
        var expires = new Option<string?>("--expires") { Description = "token lifetime, such as 720h (default: no expiry)" };
        var once = new Option<bool>("--once") { Description = "make the token single-use; it expires after an hour unless --expires is set" };
        var exec = new Option<bool>("--exec") { Description = "allow terminals in tasks; not for read-only tokens" };
        var command = new Command("create", "Create an access token and print it (it cannot be shown again)") { name, role, stacks, expires, once, exec };
        command.SetAction(async (result, cancellationToken) =>
        {
            var request = new CreateAccessTokenRequest
            {
                Name = result.GetValue(name)!,
                Role = result.GetValue(stacks) is not [] && result.GetResult(role)!.Implicit ? AccessRole.Deployer : Parse(result.GetValue(role)!),
                Stacks = { result.GetValue(stacks)! },
                ExpiresIn = result.GetValue(expires) is { } span ? Durations.Parse("--expires", span) : null,
                Once = result.GetValue(once),
                AllowsExec = result.GetValue(exec),
            };
            var created = await Client(globals, result).CreateAccessTokenAsync(request, cancellationToken: cancellationToken);
            globals.WriteResult(result, created, created.Text);
        });
        return command;
    }

    private static Command Revoke(GlobalOptions globals) => BatchCommand.Command(
        globals, "revoke", "Revoke access tokens and close their sessions", "TOKEN", async (result, name, cancellationToken) =>
        {
            await Client(globals, result).RevokeAccessTokenAsync(new RevokeAccessTokenRequest { Token = name }, cancellationToken: cancellationToken);
            globals.Output.WriteLine(name);
        });

    private static AccessRole Parse(string text) => Array.Find(Roles, r => r.Word == text) is { Word: not null } known
        ? known.Role
        : throw new InvalidValueException("--role", text, "must be read-only, deployer or operator");

    private static string Spell(AccessRole role) => Array.Find(Roles, r => r.Role == role).Word ?? "";
}
