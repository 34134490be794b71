namespace SwarmOrleans.Cli.CommandTree;

/// <summary>The examples in the help of everyday commands.</summary>
internal static class CommandExamples
{
    /// <summary>Arguments of swarmctl, by the command's path.</summary>
    public static IReadOnlyDictionary<string, string[]> ByPath { get; } = new Dictionary<string, string[]>
    {
        [""] = ["compose up --build", "status", "backup restore shop --dry-run"],
        ["compose"] = ["compose up --build", "compose logs --follow web", "compose rollback"],
        ["compose up"] = ["compose up --build", "compose up --dry-run"],
        ["compose down"] = ["compose down", "compose down worker"],
        ["compose restart"] = ["compose restart --rolling web"],
        ["events"] = ["events --since 03:00 --kind exit,oom"],
        ["compose ps"] = ["compose ps", "compose -p shop ps web"],
        ["compose logs"] = ["compose logs --follow --tail 100 web", "compose logs --since 10m"],
        ["compose exec"] = ["compose exec db psql -U postgres"],
        ["compose run"] = ["compose run web ./manage.py createsuperuser"],
        ["compose env"] = ["compose env import .env", "compose env set DOMAIN=shop.example.com", "compose env ls"],
        ["compose history"] = ["compose -p shop history"],
        ["compose rollback"] = ["compose rollback", "compose -p shop rollback 6 --dry-run"],
        ["status"] = ["status", "status --stack shop --output json"],
        ["backup"] = ["backup ls", "backup run", "backup restore shop --dry-run"],
        ["backup enable"] =
        [
            "backup enable s3:https://storage.example.com/bucket --password-file password --env-file s3.env",
            "backup enable /mnt/backups --password-file password",
        ],
        ["backup ls"] = ["backup ls", "backup ls shop_data"],
        ["backup run"] = ["backup run", "backup run shop_data"],
        ["backup verify"] = ["backup verify shop_data"],
        ["backup restore"] =
        [
            "backup restore shop",
            "backup restore shop --before 24h --dry-run",
            "backup restore --lost-node h1",
        ],
        ["backup undo"] = ["backup undo shop"],
        ["cluster create"] = ["cluster create prod admin@m1 admin@m2 admin@m3 --package packages"],
        ["cluster upgrade"] = ["cluster upgrade --package packages --dry-run"],
        ["cluster reboot"] = ["cluster reboot --dry-run", "cluster reboot --update"],
        ["node retire"] = ["node retire h1 --dry-run"],
        ["node replace"] = ["node replace h1 admin@h3"],
        ["node add"] = ["node add admin@w1"],
        ["node drain"] = ["node drain h1 --dry-run", "node drain h1 --move-volumes"],
        ["volume move"] = ["volume move shop_data --to h2"],
        ["stack deploy"] = ["stack deploy -c stack.yaml shop"],
        ["ingress enable"] = ["ingress enable --acme-email ops@example.com"],
        ["exec"] = ["exec -it shop_web sh"],
        ["port-forward"] = ["port-forward shop_db 5432"],
        ["context create"] = ["context create production --use ssh://root@h0"],
    };
}
