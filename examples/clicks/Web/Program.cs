using System.Net;
using System.Security.Claims;
using Clicks;
using Microsoft.AspNetCore.Antiforgery;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Mvc;
using Orleans.Configuration;

var builder = WebApplication.CreateBuilder(args);
builder.AddServiceDefaults();
builder.UseOrleansClient();
builder.Services.Configure<ClientMessagingOptions>(options => options.ResponseTimeout = TimeSpan.FromSeconds(10));
builder.Services.AddAuthentication().AddCookie(options => options.LoginPath = "/");
builder.Services.AddAuthorization();
builder.Services.AddAntiforgery();
var app = builder.Build();
app.UseAntiforgery();

app.MapGet("/", async (HttpContext context, IGrainFactory grains) =>
{
    if (context.User.Identity?.Name is not { } name)
    {
        const string Fields = "<input name=name required> <input name=password type=password required>";
        return Page(context, "/login", $"{Fields} <button>Log in</button>");
    }

    return Counter(context, name, await RetryAsync(grains.GetGrain<IUserGrain>(name).CountAsync));
});

app.MapPost("/login", async (HttpContext context, IGrainFactory grains, [FromForm] Login login) =>
{
    var hasName = !string.IsNullOrWhiteSpace(login.Name);
    if (!hasName || !await RetryAsync(() => grains.GetGrain<IUserGrain>(login.Name).LogInAsync(login.Password)))
    {
        return Results.Text("Wrong name or password.", statusCode: StatusCodes.Status401Unauthorized);
    }

    await context.SignInAsync(new ClaimsPrincipal(new ClaimsIdentity([new(ClaimTypes.Name, login.Name)], "password")));
    return Results.Redirect("/");
});

// A form parameter makes ASP.NET Core check the antiforgery token.
app.MapPost("/click", async (HttpContext context, IGrainFactory grains, IFormCollection _) =>
{
    var name = context.User.Identity!.Name!;
    var id = Guid.NewGuid();
    return Counter(context, name, await RetryAsync(() => grains.GetGrain<IUserGrain>(name).ClickAsync(id)));
}).RequireAuthorization();

await app.RunAsync();

// Orleans delivers a call at most once, and can reject or lose one while a silo stops.
static async Task<T> RetryAsync<T>(Func<Task<T>> call)
{
    for (var attempt = 1; ; attempt++)
    {
        try
        {
            return await call();
        }
        catch (Exception error) when (error is OrleansException or TimeoutException && attempt < 3)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(200 * attempt));
        }
    }
}

static IResult Counter(HttpContext context, string name, int clicks) =>
    Page(context, "/click", $"<p>{WebUtility.HtmlEncode(name)} has {clicks} clicks.</p><button>Click</button>");

static IResult Page(HttpContext context, string action, string body)
{
    var tokens = context.RequestServices.GetRequiredService<IAntiforgery>().GetAndStoreTokens(context);
    var token = $"<input type=hidden name={tokens.FormFieldName} value={tokens.RequestToken}>";
    var html = $"<!doctype html><title>Clicks</title><form method=post action={action}>{token}{body}</form>";
    return Results.Content(html, "text/html; charset=utf-8");
}

internal sealed record Login(string Name, string Password);
