using System.Text;
using Microsoft.AspNetCore.Http;

namespace SwarmOrleans.Proxy.Authenticating;

/// <summary>Admits the requests that have a password of their route's secret.</summary>
internal sealed class BasicAuthentication(PasswordChecks checks)
{
    private static readonly Failure NoSecret = new(
        FailureStage.Final, StatusCodes.Status503ServiceUnavailable, "the secret of basic-auth is missing or invalid");

    /// <summary>Null if the request may pass.</summary>
    public async ValueTask<Reply?> CheckAsync(Exchange exchange)
    {
        var route = exchange.Route!;
        if (route.Passwords is not { } table)
        {
            exchange.Count(NoSecret.Status);
            return Reply.ErrorPage(NoSecret, exchange);
        }

        if (BasicCredentials.Parse(exchange.Context.Request.Headers.Authorization.ToString()) is not { } credentials)
        {
            return Challenge(route, "a user name and password are required");
        }

        var isRight = table.IsProven(credentials)
            ? true
            : await checks.VerifyAsync(table, credentials, exchange.Client.Address, exchange.Context.RequestAborted);
        if (isRight is null)
        {
            return Reply.Refusal(StatusCodes.Status429TooManyRequests, "too many password checks are waiting");
        }

        if (isRight == false)
        {
            return Challenge(route, "wrong user name or password");
        }

        if (route.Spec.AuthHeaders.Count > 0)
        {
            exchange.Identity = IdentityOf(route, credentials.User);
        }

        return null;
    }

    private static List<(string Name, string Value)> IdentityOf(Route route, string user)
    {
        var value = Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(user));
        return [.. route.AuthHeaders.Where(name => !IdentityHeaders.IsCredential(name)).Select(name => (name, value))];
    }

    private static Reply Challenge(Route route, string reason) =>
        Reply.Refusal(StatusCodes.Status401Unauthorized, reason) with
        {
            Challenge = $"Basic realm=\"{route.Spec.Name}\", charset=\"UTF-8\"",
        };
}
