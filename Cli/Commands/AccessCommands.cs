using System.CommandLine;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands;

/// <summary><c>swarmctl access</c>: who may use the web console.</summary>
internal static class AccessCommands
{
    private static readonly (string Word, AccessRole Role)[] Roles = [("read-only", AccessRole.ReadOnly), ("operator", AccessRole.Operator)];

    public static Command Create(GlobalOptions globals) => new("access", "Tokens that log in to the managers' web console")
    {
        List(globals), Make(globals), Revoke(globals),
    };

    private static Access.AccessClient Client(GlobalOptions globals, ParseResult result) => new(globals.Connect(result));

    private static Command List(GlobalOptions globals) => ListCommand.Create<AccessToken>(
        globals,
        "access tokens",
        new TextTable("ID", "Name", "Role", "Created", "Expires", "Used"),
        async (result, cancellationToken) =>
            (await Client(globals, result).ListAccessTokensAsync(new ListAccessTokensRequest(), cancellationToken: cancellationToken)).Tokens,
        t => t.Id,
        t => [t.Id, t.Name, Spell(t.Role), Text.Time(t.CreatedAt), Text.Time(t.ExpiresAt), t.Once ? t.UsedAt is null ? "not yet" : Text.Time(t.UsedAt) : ""]);

    private static Command Make(GlobalOptions globals)
    {
        var name = new Argument<string>("NAME") { Description = "whom it is for; it is shown with what is done under it" };
        var role = new Option<string>("--role") { Description = "read-only, or operator: may change the swarm", DefaultValueFactory = _ => "read-only" };
        var expires = new Option<string?>("--expires") { Description = "how long it can be used, as 720h; by default until it is revoked" };
        var once = new Option<bool>("--once") { Description = "it logs in once, within an hour unless --expires is given" };
        var command = new Command("create", "Make a token, and show it this once") { name, role, expires, once };
        command.SetAction(async (result, cancellationToken) =>
        {
            var request = new CreateAccessTokenRequest
            {
                Name = result.GetValue(name)!,
                Role = Parse(result.GetValue(role)!),
                ExpiresIn = result.GetValue(expires) is { } span ? Durations.Parse("--expires", span) : null,
                Once = result.GetValue(once),
            };
            var created = await Client(globals, result).CreateAccessTokenAsync(request, cancellationToken: cancellationToken);
            globals.Answer(result, created, created.Text);
        });
        return command;
    }

    private static Command Revoke(GlobalOptions globals) => BatchCommand.Command(
        globals, "revoke", "End tokens, and the pages that are open under them", "TOKEN", async (result, name, cancellationToken) =>
        {
            await Client(globals, result).RevokeAccessTokenAsync(new RevokeAccessTokenRequest { Token = name }, cancellationToken: cancellationToken);
            globals.Output.WriteLine(name);
        });

    private static AccessRole Parse(string text) => Array.Find(Roles, r => r.Word == text) is { Word: not null } known
        ? known.Role
        : throw new InvalidValueException("--role", text, "is not read-only or operator");

    private static string Spell(AccessRole role) => Array.Find(Roles, r => r.Role == role).Word ?? "";
}
