using SwarmOrleans.Contracts;
using SwarmOrleans.Control;

namespace SwarmOrleans.Web.Access;

/// <summary>An authenticated console user.</summary>
/// <param name="Token">The token that they did it with.</param>
/// <param name="Until">When they have to do it again.</param>
/// <param name="SessionToken">What their browser shows with each request.</param>
public sealed record ConsoleUser(AccessToken Token, DateTimeOffset Until, string SessionToken)
{
    public Caller Caller => Caller.Of(Token);

    public bool IsOperator => Caller.May(Operation.Write);
}
