using System.Text;
using Clarion.Api.Meta;
using Clarion.Primitives;
using Clarion.Proxy.Filters.Access.BasicAuth;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Processes;
using Clarion.Testing.Sources;

namespace Clarion.Tests.Integration.Proxy.Translation.Policies;

/// <summary>
/// Tests password files from the Secret to the login. Each character of a file, a name or a password is one byte.
/// OpenSSL, Apache's htpasswd and libxcrypt created the hashes.
/// </summary>
public sealed class PasswordFileTests : AnnotationTest
{
    private const string Shop = "http://shop.example/";
    private const string Md5Hash = "$1$$ysVNzQc4CTMkp5daOdZ.3/";
    private const string Sha256Digest = "6SqzVTqXyk2l3yT4xLby/eV8YORSPTfbRF78KOrdLc2";
    private const string EmptyBcrypt = "kiiONeVD7P11K5FF4juO1O.2QmS5EiLORdhvIzq3d/zBhM8lvylBm";

    [Theory]
    [NeedsTools]
    [InlineData("-1")]
    [InlineData("-apr1")]
    [InlineData("-5")]
    [InlineData("-6")]
    public async Task Output_of_openssl_passwd_admits_passwords_of_any_length(string option)
    {
        int[] lengths = [1, 15, 16, 17, 32, 33, 64, 65, 129, 256];
        var passwords = lengths.Select(length => string.Concat(Enumerable.Repeat("abcdefg", 40))[..length]).ToList();
        var result = await new Command(TestTools.GetProgram("openssl"), ["passwd", option, .. passwords])
            .RunAsync(Cancellation);
        var hashes = result.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        PutFile(string.Join('\n', hashes.Select((hash, index) => $"user{index}:{hash}")));

        foreach (var (index, password) in passwords.Index())
        {
            Assert.Equal("a/web", await LogInAsync($"user{index}", password));
            Assert.Equal("401", await LogInAsync($"user{index}", $"{password[..^1]}x"));
        }

        Assert.Empty(Cluster.GetProblems("a/site"));
    }

    [Theory]
    [InlineData($"ann:{Md5Hash}", "ann", "secret")]
    [InlineData($"ann:$5$rounds=1000$Vhx6ftoZg6LFGDaC${Sha256Digest}", "ann", "secret")]
    [InlineData(
        "ann:$6$rounds=100000$h7c3iAIiQRKfu9ZX$Hx2ppXl3F/8xb8NIyfj73q0cbjd6a1YmoZ0J4Vug40eiIwwP4JWxDkBScTmdkmY0Ar1sI7IZ"
            + "ZixIoeD5eX5Bq/",
        "ann", "secret")]
    [InlineData(
        "ann:$6$gwMInk7g20uszMLQ$5biFGuBtlp31JpS9sGcKbXuXlS3yNZVODxjdOosVj6vrMjNkV6aQIqZtq2aTrRT3X83XdM84zVwhG7qvg"
            + "iKLW0",
        "ann", "")]
    [InlineData($"ann:$2y$04${EmptyBcrypt}", "ann", "")]
    [InlineData("ann:$2y$04$cd9mfOnGgTqi2sdpMETYT.0ngp9sMjyU6gs4MkLpUvcslIESzxz.6", "ann", "p\u00e4ss")]
    [InlineData("ann:{SSHA}gVK8WC9YyFT1gMsQHTGCgT3sSv5zYWx0", "ann", "secret")]
    [InlineData("ann:{PLAIN}p\u00e4ss \r\n", "ann", "p\u00e4ss ")]
    [InlineData($"zo\u00e9:{{PLAIN}}other\nzo\u00eb:{Md5Hash}", "zo\u00eb", "secret")]
    [InlineData($"zo\u00c3\u00ab:{Md5Hash}", "zo\u00c3\u00ab", "secret")]
    [InlineData($"\u00ef\u00bb\u00bfann:{Md5Hash}", "ann", "secret")]
    [InlineData($"\u00ef\u00bb\u00bf# B\u00fcro\r\n\r\nann:{Md5Hash}:Ann Smith\r\n", "ann", "secret")]
    [InlineData($" ann:{Md5Hash} \n", "ann", "secret")]
    public async Task Line_admits_its_user_with_the_right_password(string file, string user, string password)
    {
        PutFile(file);

        Assert.Equal("a/web", await LogInAsync(user, password));
        Assert.Equal("401", await LogInAsync(user, $"x{password}"));
        Assert.Equal("401", await LogInAsync($"{user[..^1]}\u00ff", password));
        Assert.Empty(Cluster.GetProblems("a/site"));
    }

    [Fact]
    public void SHA_crypt_does_not_hash_a_longer_password_than_musl_does()
    {
        var hash = HtpasswdHash.Parse($"$5$salt${Sha256Digest}")!;
        var longest = new byte[PasswordHashes.MaxShaCryptPasswordBytes];
        byte[] tooLong = [.. longest, 0];

        Assert.True(PasswordHashes.Verify(longest, hash with { Digest = UnixCrypt.ComputeSha(longest, hash) }));
        Assert.False(PasswordHashes.Verify(tooLong, hash with { Digest = UnixCrypt.ComputeSha(tooLong, hash) }));
    }

    [Fact]
    public async Task Bcrypt_uses_the_first_72_bytes_of_a_long_password()
    {
        PutFile("ann:$2y$04$CQ4Hhqa/zoBeA4FqTErU/OjaDQf.jFwdBbmLVB8pSupMiMp/iICBu");

        Assert.Equal("a/web", await LogInAsync("ann", new string('p', 100)));
        Assert.Equal("401", await LogInAsync("ann", new string('p', 71)));
    }

    [Theory]
    [InlineData($"!{Md5Hash}", "locked")]
    [InlineData("*", "locked")]
    [InlineData("", "locked")]
    [InlineData("secret", "unsupported")]
    [InlineData("dvL1LEtfLNzOk", "unsupported")]
    [InlineData("$y$j9T$UIOhquFlElI2GvnpXkWXl0$Cu1lYdM3C0Un20nCQRo2uDTWwIiuT9Xn3chzbvGtEM4", "unsupported")]
    [InlineData("{SSHA}c2FsdA==", "unsupported")]
    [InlineData($"$2y$13${EmptyBcrypt}", "too expensive")]
    [InlineData($"$5$rounds=100001$salt${Sha256Digest}", "too expensive")]
    [InlineData($"$5$rounds=99999999999$salt${Sha256Digest}", "too expensive")]
    public async Task Unusable_line_locks_out_only_its_user_even_if_a_later_line_is_valid(string hash, string cause)
    {
        PutFile($"bob:{hash}\nann:{Md5Hash}\nbob:{Md5Hash}");

        Assert.Equal("a/web", await LogInAsync("ann", "secret"));
        Assert.Equal("401", await LogInAsync("bob", "secret"));
        Assert.Equal("401", await LogInAsync("bob", ""));
        var problems = Cluster.GetProblems("a/site");
        Assert.Matches($"Secret a/users has .*{cause}.* in line 1", problems[0]);
        Assert.Contains("repeats a user in line 3", problems[1], StringComparison.Ordinal);
        if (hash.Length > "secret".Length)
            Assert.DoesNotContain(hash[^8..], string.Concat(problems), StringComparison.Ordinal);
    }

    [Fact]
    public async Task First_line_of_a_user_wins_and_other_text_is_reported_without_its_content()
    {
        PutFile($"ann:{Md5Hash}\nhunter2\nann:{{PLAIN}}hunter2");

        Assert.Equal("a/web", await LogInAsync("ann", "secret"));
        Assert.Equal("401", await LogInAsync("ann", "hunter2"));
        AssertProblem("a/site", "no USER:HASH pair in line 2");
        Assert.DoesNotContain("hunter2", string.Concat(Cluster.GetProblems("a/site")), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Locking_the_only_user_admits_no_client()
    {
        PutFile($"ann:{Md5Hash}");
        Assert.Equal("a/web", await LogInAsync("ann", "secret"));

        PutFile($"ann:!{Md5Hash}");

        Assert.Equal("401", await LogInAsync("ann", "secret"));
        await AssertOutcomesAsync($"{Shop} -> 401");
    }

    [Fact]
    public async Task Change_of_one_byte_that_is_not_UTF8_takes_effect()
    {
        PutFile("ann:{PLAIN}\u00e4");
        Assert.Equal("a/web", await LogInAsync("ann", "\u00e4"));

        PutFile("ann:{PLAIN}\u00f6");

        Assert.Equal("401", await LogInAsync("ann", "\u00e4"));
    }

    [Fact]
    public async Task Unusable_key_of_a_user_map_locks_out_only_its_user()
    {
        Cluster.PutNamedSecret("a/users", ("ann", $"{Md5Hash}\n"), ("bob", $"!{Md5Hash}"));
        PutSite("auth-type=basic", "auth-secret=users", "auth-secret-type=auth-map");

        Assert.Equal("a/web", await LogInAsync("ann", "secret"));
        Assert.Equal("401", await LogInAsync("bob", "secret"));
        AssertProblem("a/site", "in key \"bob\"");
    }

    [Fact]
    public async Task Unusable_line_of_a_TrafficPolicy_locks_out_only_its_user()
    {
        Cluster.PutNamedSecret("a/users", (".htpasswd", $"ann:{Md5Hash}\nbob:secret"));
        PutSite();
        Cluster.PutPolicy("a/login", "site", "basicAuth: {secretRef: {name: users}}");

        Assert.Equal("a/web", await LogInAsync("ann", "secret"));
        Assert.Equal("401", await LogInAsync("bob", "secret"));
        var problem = Assert.Single(Cluster.Translate().GetDiagnostics("TrafficPolicy", new ObjectKey("a", "login")));
        Assert.Contains("in line 2", problem.Message, StringComparison.Ordinal);
        Assert.Equal(DiagnosticEffect.Degraded, problem.Effect);
    }

    [Fact]
    public void Snapshot_has_the_names_and_hashes_as_the_file_spells_them_and_no_plain_password()
    {
        Cluster.PutNamedSecret("a/users", ("auth", $"zo\u00eb:{PasswordHash}\nbob:{{PLAIN}}secret"));
        PutSite("auth-type=basic", "auth-secret=users");

        var users = Cluster.Translate().Snapshot.Policies.Values.Single(policy => policy.BasicAuth is not null)
            .BasicAuth!.Users;

        Assert.Equal(new Dictionary<string, string> { ["zo\u00eb"] = PasswordHash, ["bob"] = PasswordHash }, users);
    }

    private void PutFile(string file)
    {
        Cluster.PutNamedSecret("a/users", Encoding.Latin1, uid: null, ("auth", file));
        PutSite("auth-type=basic", "auth-secret=users");
    }

    private Task<string> LogInAsync(string user, string password) => GetOutcomeAsync(
        Shop,
        Header("Authorization", $"Basic {Convert.ToBase64String(Encoding.Latin1.GetBytes($"{user}:{password}"))}"));
}
