using Npgsql;

var builder = WebApplication.CreateBuilder(args);
builder.AddServiceDefaults();
var app = builder.Build();
app.MapHealthChecks("/health");
await using var database = NpgsqlDataSource.Create(app.Configuration.GetConnectionString("guestbook")!);

app.MapGet("/guests", async () =>
{
    await using var command = database.CreateCommand("select array(select name from guests order by id)");
    return (string[]?)await command.ExecuteScalarAsync();
});

app.MapPost("/guests", async (string name) =>
{
    await using var command = database.CreateCommand("insert into guests (name) values ($1)");
    command.Parameters.Add(new NpgsqlParameter { Value = name });
    await command.ExecuteNonQueryAsync();
});

await app.RunAsync();
