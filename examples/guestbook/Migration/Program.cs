using Npgsql;

// A deployment leaves it to an awaited job to create its database.
var settings = new NpgsqlConnectionStringBuilder(Environment.GetEnvironmentVariable("ConnectionStrings__guestbook"));
await using var server = NpgsqlDataSource.Create(new NpgsqlConnectionStringBuilder(settings.ConnectionString) { Database = "postgres" });
if (await server.CreateCommand("select 1 from pg_database where datname = 'guestbook'").ExecuteScalarAsync() is null)
{
    await server.CreateCommand("create database guestbook").ExecuteNonQueryAsync();
}

await using var database = NpgsqlDataSource.Create(settings);
await database.CreateCommand("create table if not exists guests (id serial primary key, name text not null)").ExecuteNonQueryAsync();
Console.WriteLine("The schema is up to date.");
