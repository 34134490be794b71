using System.Net;

var builder = WebApplication.CreateBuilder(args);
builder.AddServiceDefaults();
builder.Services.AddServiceDiscovery();
builder.Services.AddHttpClient("api", client => client.BaseAddress = new Uri("https+http://api")).AddServiceDiscovery();
var app = builder.Build();

app.MapGet("/", async (IHttpClientFactory clients) =>
{
    var guests = await clients.CreateClient("api").GetFromJsonAsync<string[]>("/guests") ?? [];
    var list = string.Concat(guests.Select(name => $"<li>{WebUtility.HtmlEncode(name)}</li>"));
    return Results.Content($"<!doctype html><title>Guestbook</title><ul>{list}</ul><form method=post><input name=name required> <button>Sign</button></form>", "text/html; charset=utf-8");
});

app.MapPost("/", async (HttpRequest request, IHttpClientFactory clients) =>
{
    var name = (await request.ReadFormAsync())["name"].ToString();
    (await clients.CreateClient("api").PostAsync($"/guests?name={Uri.EscapeDataString(name)}", null)).EnsureSuccessStatusCode();
    return Results.Redirect("/");
});

await app.RunAsync();
