using System.Net;
using System.Text.RegularExpressions;
using Clarion.Api.Vocabulary;
using Clarion.Primitives;
using Clarion.Translation.Ingresses.Nginx;
using static Clarion.Tests.Unit.Translation.Ingresses.Nginx.NginxInput;

namespace Clarion.Tests.Unit.Translation.Ingresses.Nginx;

public sealed class NginxSnippetTests
{
    private const string Login = "auth-url=http://login.shop.svc/ | auth-response-headers=X-Name";

    [Theory]
    [InlineData("deny $remote_addr;")]
    [InlineData("satisfy any;")]
    [InlineData("proxy_pass http://a;")]
    [InlineData("location /a { location /a/b { deny all; } }")]
    [InlineData("location ~ ^/(?!a) { deny all; }")]
    [InlineData("location ~ a)(b { deny all; }")]
    [InlineData("location @a { return 403; }")]
    [InlineData("return 200 $http_cookie;")]
    [InlineData("return 301 https://$http_referer/;")]
    [InlineData("rewrite ^/a /b last;")]
    [InlineData("error_page 401 = https://login.example/;")]
    [InlineData("gzip on deny all;")]
    [InlineData("sub_filter a $uri;")]
    [InlineData("if ($a = \"}\") { add_header A b; }")]
    [InlineData("} location /a { add_header A b;")]
    [InlineData("add_header A b")]
    [InlineData("add_header A 'b;")]
    [InlineData("add_header A $uri;")]
    [InlineData("add_header A $hostname;")]
    [InlineData(@"add_header A 'b\r\nC: d';")]
    [InlineData("more_set_headers -s 404 'A: b';")]
    [InlineData("more_set_headers 'Content-Length: 0';")]
    [InlineData("more_clear_headers X-*;")]
    [InlineData("proxy_set_header Transfer_Encoding chunked;")]
    [InlineData("proxy_set_header Connection X-Name;")]
    [InlineData("proxy_set_header Upgrade h2c;")]
    [InlineData("proxy_set_header Host other.example;")]
    [InlineData("proxy_set_header X-Real-IP $http_cf_connecting_ip;")]
    [InlineData("proxy_set_header Remote_User $host;")]
    [InlineData("proxy_set_header X-Name admin;")]
    [InlineData("proxy_buffering off internal;")]
    [InlineData("proxy_read_timeout soon;")]
    [InlineData("client_max_body_size '';")]
    [InlineData("proxy_set_header A b deny all;", "server-snippet")]
    [InlineData("proxy_set_header X-Forwarded-Host other.example;", "auth-snippet")]
    [InlineData("proxy_set_header X_Original_URL https://other.example$request_uri;", "auth-snippet")]
    [InlineData("proxy_set_header Host $host;", "auth-snippet")]
    public void Unsupported_directive_fails_closed_and_is_located(string text, string name = "configuration-snippet")
    {
        var settings = Read($"{Login} | {name}=proxy_buffering off;\n{text}");

        Assert.True(settings.FailsClosed);
        Assert.Equal(text, Assert.Single(settings.Problems).Value);
        Assert.EndsWith(" on line 2.", settings.Problems[0].Diagnostic.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("\n\n# key\nif($key) {\n}\nset $a\nkey; ssi on;", "if on line 4, set on line 6, ssi on line 7")]
    [InlineData("ssi a; ssi b;\r\nssi c; ssi d;", "ssi on line 1, ssi on line 1, ssi on line 2 and 1 more")]
    [InlineData("set $a half;key;", "set on line 1, an unknown directive on line 1")]
    [InlineData("proxy_5ecret;", "an unknown directive on line 1")]
    [InlineData("gzip on;\nproxy_set_header A 'key;\n", "proxy_set_header with a syntax error on line 2")]
    [InlineData("'key", "a syntax error on line 1")]
    public void Message_has_the_names_and_lines_of_directives(string text, string expected) => Assert.EndsWith(
        $"has unsupported configuration: {expected}.", Read($"server-snippet={text}").Problems[0].Diagnostic.Message,
        StringComparison.Ordinal);

    [Theory]
    [InlineData("ssi on;", "7c09b29baa5a86ab")]
    [InlineData("\n  ssi on;\n", "7c09b29baa5a86ab")]
    public void Acknowledgment_does_not_depend_on_the_line(string text, string digest) => Assert.False(
        Read($"configuration-snippet={text} | {Annotations.AcknowledgeUnsupported}=configuration-snippet@{digest}")
            .FailsClosed);

    [Theory]
    [InlineData("proxy_http_version 1.1; proxy_set_header Upgrade $http_upgrade;")]
    [InlineData("proxy_set_header Connection \"Upgrade\"; proxy_set_header Host $host;")]
    [InlineData("proxy_buffers 4 256k; # deny all;")]
    [InlineData("server_tokens off; large_client_header_buffers 4 16k; proxy_buffer_size 256k;")]
    [InlineData("proxy_set_header X-Forwarded-For $proxy_add_x_forwarded_for;")]
    [InlineData("proxy_set_header X-Real-IP '';")]
    public void Directive_that_is_not_needed_has_no_effect(string text)
    {
        var policy = ReadValid($"configuration-snippet={text}").Policy;
        Assert.Equal(NginxSettings.Empty.Policy, policy);
    }

    [Theory]
    [InlineData("chunked_transfer_encoding off;", false)]
    [InlineData("keepalive_timeout 5s;", false)]
    [InlineData("large_client_header_buffers 4 32k;", false)]
    [InlineData("proxy_http_version 1.0;", false)]
    [InlineData("underscores_in_headers on;", false)]
    [InlineData("expires 30d;", false)]
    [InlineData("proxy_intercept_errors off;", false)]
    [InlineData("limit_rate 0;", false)]
    [InlineData("large_client_header_buffers 4 1m;", true)]
    [InlineData("client_header_buffer_size 128k;", true)]
    [InlineData("proxy_buffer_size 512k;", true)]
    [InlineData("expires -1;", true)]
    [InlineData("charset utf-8;", true)]
    [InlineData("error_page 404 = /index.html;", true)]
    [InlineData("proxy_intercept_errors on;", true)]
    [InlineData("proxy_force_ranges on;", true)]
    [InlineData("proxy_cookie_flags ~ secure httponly;", true)]
    [InlineData("proxy_cookie_path / /shop;", true)]
    [InlineData("proxy_ignore_client_abort on;", true)]
    [InlineData("limit_rate 1m;", true)]
    public void Ignored_directive_is_reported_and_degrades_a_site_that_can_depend_on_it(string text, bool degrades)
    {
        var settings = Read($"configuration-snippet={text}");

        Assert.False(settings.FailsClosed);
        var problem = Assert.Single(settings.Problems).Diagnostic;
        Assert.EndsWith($": {text.Split(' ')[0]} on line 1.", problem.Message, StringComparison.Ordinal);
        Assert.Equal(degrades ? DiagnosticEffect.Degraded : DiagnosticEffect.Ignored, problem.Effect);
    }

    [Fact]
    public void Source_ranges_admit_the_clients_whose_first_matching_directive_allows_them()
    {
        var random = new Random(1);
        for (var round = 0; round < 300; round++)
        {
            var lists = new[] { CreateList(), CreateList() };
            var ranges = Read($"server-snippet={Format(lists[0])} | configuration-snippet={Format(lists[1])}")
                .Policy.SourceRanges!;
            foreach (var host in Enumerable.Range(0, 17))
            {
                var expected = lists.All(list => list
                    .Where(entry => entry.Bits > 4 || host >> entry.Bits == entry.Host >> entry.Bits)
                    .Select(entry => entry.Allows).FirstOrDefault(true));
                Assert.Equal(expected, ranges.Allows(IPAddress.Parse($"10.0.0.{host}")));
            }
        }

        List<(bool Allows, int Host, int Bits)> CreateList() =>
            [.. Enumerable.Range(0, 5).Select(_ => (random.Next(2) == 0, random.Next(16), random.Next(6)))];

        static string Format(List<(bool Allows, int Host, int Bits)> list) => string.Concat(
            from entry in list
            let range = entry.Bits > 4 ? "all" : $"10.0.0.{entry.Host}/{32 - entry.Bits}"
            select $"{(entry.Allows ? "allow" : "deny")} {range};");
    }

    [Fact]
    public void Timeouts_and_body_settings_equal_the_annotations()
    {
        var expected = ReadValid(
            "proxy-connect-timeout=2 | proxy-read-timeout=3600 | proxy-send-timeout=90 | proxy-body-size=2g"
            + " | proxy-request-buffering=off");

        var settings = ReadValid("server-snippet=proxy_connect_timeout 2000ms; proxy_read_timeout 1h; "
            + "proxy_send_timeout 90; client_max_body_size 2G; client_body_timeout 20m; proxy_request_buffering off;");

        Assert.Equal(expected.Policy with { BodyTimeout = TimeSpan.FromMinutes(20) }, settings.Policy);
        Assert.True(settings is { SetsBodySize: true, Policy.Upstream.BuffersBody: false });
    }

    [Theory]
    [InlineData("client_max_body_size 0;")]
    [InlineData("proxy_set_header A b;")]
    public void Overridden_directive_is_reported(string text)
    {
        var settings = Read($"proxy-body-size=1k | server-snippet={text}");

        Assert.Equal(ReadValid("proxy-body-size=1k").Policy, settings.Policy);
        Assert.Equal(AnnotationProblemKind.NoEffect, Assert.Single(settings.Problems).Kind);
    }

    [Theory]
    [InlineData("configuration-snippet")]
    [InlineData("modsecurity-snippet")]
    [InlineData("nginx.org/server-snippets")]
    public void Acknowledgment_covers_only_the_directives_as_written(string name)
    {
        var acknowledgment = Acknowledge($"{name}=ssi on;");

        Assert.False(Read($"{name}=ssi on; | {acknowledgment}").FailsClosed);
        Assert.True(Read($"{name}=ssi on; auth_basic a; | {acknowledgment}").FailsClosed);
        Assert.True(Read($"{name}=ssi on; | {Annotations.AcknowledgeUnsupported}={name}").FailsClosed);
    }

    [Fact]
    public void Acknowledged_snippet_applies_the_supported_directives_and_removes_overwritten_headers()
    {
        const string Snippet = "configuration-snippet=if ($a) { proxy_set_header B c; } "
            + "proxy_set_header X-User $user; proxy_set_header Authorization $http_authorization;";

        var settings = Read($"{Snippet} proxy_set_header A b; | {Acknowledge(Snippet)}");

        Assert.False(settings.FailsClosed);
        Assert.Equal("A", Assert.Single(settings.Policy.RequestHeaders!.Set!).Name);
        Assert.Equal(["X-User"], settings.Policy.RequestHeaders.Remove);
    }

    [Theory]
    [InlineData("add_header A b;", SnippetHeaders.MaxHeaders)]
    [InlineData("add_header A $host;", SnippetHeaders.MaxVariables)]
    [InlineData("proxy_buffering on;", SnippetParser.MaxTokens / 3)]
    [InlineData("location ~ a { deny all; }", NginxSnippet.MaxRules)]
    public void Snippet_fails_closed_beyond_a_limit(string directive, int limit)
    {
        var snippet = $"configuration-snippet={string.Concat(Enumerable.Repeat(directive, limit))}";
        Assert.False(Read(snippet).FailsClosed);
        Assert.True(Read(snippet + directive).FailsClosed);
    }

    private static string Acknowledge(string text)
    {
        var entry = Regex.Match(Read(text).Problems[0].Diagnostic.Fix, @"\S+@\w+").Value;
        return $"{Annotations.AcknowledgeUnsupported}={entry}";
    }
}
