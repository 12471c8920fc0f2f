using System.Text.Json.Nodes;
using Clarion.Schemas.Cel;

namespace Clarion.Tests.Integration.Schemas;

public sealed class CelRuleTests
{
    [Theory]
    [InlineData("self == 1", "1", true)]
    [InlineData("self != 1", "1", false)]
    [InlineData("self.a == 'x' && self.b > 2", """{"a":"x","b":3}""", true)]
    [InlineData("self.a + self.b * 2 == 7", """{"a":1,"b":3}""", true)]
    [InlineData("(self.a + self.b) * 2 == 8", """{"a":1,"b":3}""", true)]
    [InlineData("has(self.a) || has(self.b)", """{"b":null}""", false)]
    [InlineData("!has(self.a) || self.a.size() == 0", "{}", true)]
    [InlineData("self.size() == 2", """["a","b"]""", true)]
    [InlineData("self[1] == 'b'", """["a","b"]""", true)]
    [InlineData("self[2] == 'b'", """["a","b"]""", false)]
    [InlineData("self.contains('b')", "\"abc\"", true)]
    [InlineData("self.matches('^[0-9]{1,3}$')", "\"12\"", true)]
    [InlineData("self.split('-')[1].trim() == 'b'", "\"a - b\"", true)]
    [InlineData("self.split('.').map(part, int(part)).isSorted()", "\"1.2.3\"", true)]
    [InlineData("self.split('.').map(part, int(part)).isSorted()", "\"1.3.2\"", false)]
    [InlineData("[[1, 2], [3, 4]].map(pair, pair[0] + pair[1])[1] == 7", "1", true)]
    [InlineData("duration(self).getSeconds() == 5400", "\"1h30m\"", true)]
    [InlineData("duration(self).getMilliseconds() % 1000 == 500", "\"1.5s\"", true)]
    [InlineData("duration(self) <= duration('90s')", "\"1m31s\"", false)]
    [InlineData("-self < 0", "1", true)]
    [InlineData("self + 0.5 > 1.4", "1", false)]
    [InlineData("self > 1.4", "1.5", true)]
    [InlineData("self / 2 == 3 && self % 2 == 1", "7", true)]
    [InlineData("self.all(x, x > 0)", "[1,2]", true)]
    [InlineData("self.all(x, x > 1)", "[1,2]", false)]
    [InlineData("self.all(x, x > 0)", "[]", true)]
    [InlineData("self.all(key, key.startsWith('a'))", """{"ab":1,"ac":2}""", true)]
    [InlineData("self.exists(x, x == 2)", "[1,2]", true)]
    [InlineData("self.exists_one(x, x == 2)", "[2,2]", false)]
    [InlineData("self.all(a, self.exists_one(b, a.n == b.n))", """[{"n":1},{"n":2}]""", true)]
    [InlineData("self.all(a, self.exists_one(b, a.n == b.n))", """[{"n":1},{"n":1}]""", false)]
    [InlineData("self.filter(x, x > 1).size() == 2", "[1,2,3]", true)]
    [InlineData("self.a ? self.b == 1 : self.c == 1", """{"a":true,"b":1}""", true)]
    [InlineData("(has(self.a)?1:0)+(has(self.b)?1:0) == 1", """{"a":1}""", true)]
    [InlineData("self in ['a', 'b']", "\"b\"", true)]
    [InlineData("'*' in self", """["a"]""", false)]
    [InlineData("'a' in self", """{"a":1}""", true)]
    [InlineData("self.index == 1 && self.inner == 2", """{"index":1,"inner":2}""", true)]
    [InlineData("self.endsWith('.b') && !self.startsWith('b')", "\"a.b\"", true)]
    [InlineData("self.substring(2) == 'c' && self.substring(1, 2) == 'ü'", "\"aüc\"", true)]
    [InlineData("self.substring(4) == ''", "\"abc\"", false)]
    [InlineData("size(self) == 3", "\"aüc\"", true)]
    [InlineData("self.__namespace__ == 'a' && self.x__dash__y == 'b'", """{"namespace":"a","x-y":"b"}""", true)]
    [InlineData("self == 'it\\'s' || self == \"b\"", "\"it's\"", true)]
    [InlineData("self.matches(r\"\"\"^\\d+\"$\"\"\")", "\"12\\\"\"", true)]
    [InlineData("self.matches('^a$')", "\"a\\n\"", false)]
    [InlineData("self.matches('^(?i)A$')", "\"a\"", true)]
    [InlineData("!format.dns1123Subdomain().validate(self).hasValue()", "\"a.b\"", true)]
    [InlineData("format.dns1123Subdomain().validate(self).hasValue()", "\"a_b\"", true)]
    [InlineData("!format.qualifiedName().validate(self).hasValue()", "\"a.b/C_d\"", true)]
    [InlineData("duration('1h') == duration('60m') && duration('1ns') > duration('0s')", "1", true)]
    public void Expression_evaluates_to_the_expected_result(string rule, string self, bool expected) =>
        Assert.Equal(expected, CelRule.Parse(rule, "").IsSatisfiedBy(JsonNode.Parse(self)!, null));

    [Theory]
    [InlineData("10.0.0.1", true)]
    [InlineData("fd00::1", true)]
    [InlineData("010.0.0.1", false)]
    [InlineData("10.0.0.1/24", false)]
    [InlineData("fe80::1%eth0", false)]
    [InlineData("::ffff:10.0.0.1", false)]
    [InlineData("", false)]
    public void IsIP_accepts_only_canonical_addresses(string text, bool expected) =>
        Assert.Equal(expected, CelRule.Parse("isIP(self)", "").IsSatisfiedBy(text, null));

    [Theory]
    [InlineData("10.0.0.1/24", true)]
    [InlineData("fd00::/64", true)]
    [InlineData("10.0.0.0/33", false)]
    [InlineData("10.0.0.0/024", false)]
    [InlineData("10.0.0.0", false)]
    [InlineData("10.0.0.0/", false)]
    public void IsCIDR_accepts_only_valid_prefixes(string text, bool expected) =>
        Assert.Equal(expected, CelRule.Parse("isCIDR(self)", "").IsSatisfiedBy(text, null));

    [Theory]
    [InlineData("int(self) == 1 || true", true)]
    [InlineData("true || int(self) == 1", true)]
    [InlineData("int(self) == 1 && false", false)]
    [InlineData("int(self) == 1 || false", false)]
    [InlineData("int(self) == 1", false)]
    [InlineData("self.missing == 1", false)]
    [InlineData("['1', self].all(x, int(x) == 2)", false)]
    [InlineData("[self, '2'].exists(x, int(x) == 2)", true)]
    [InlineData("9223372036854775807 + 1 > 0", false)]
    [InlineData("1 / 0 == 1", false)]
    [InlineData("self < 1", false)]
    public void Evaluation_error_fails_the_rule_unless_another_operand_decides_the_result(string rule, bool expected) =>
        Assert.Equal(expected, CelRule.Parse(rule, "").IsSatisfiedBy("x", null));

    [Fact]
    public void Transition_rule_is_skipped_when_there_is_no_old_value()
    {
        var rule = CelRule.Parse("self == oldSelf", "");
        Assert.True(rule.IsSatisfiedBy("a", null));
        Assert.True(rule.IsSatisfiedBy("a", "a"));
        Assert.False(rule.IsSatisfiedBy("a", "b"));
    }

    [Fact]
    public void Rule_with_an_optional_old_value_also_applies_to_a_new_value()
    {
        var rule = CelRule.Parse("oldSelf.hasValue() && oldSelf.value() == self", "") with
        {
            HasOptionalOldSelf = true,
        };
        Assert.False(rule.IsSatisfiedBy("a", null));
        Assert.True(rule.IsSatisfiedBy("a", "a"));
        Assert.False(rule.IsSatisfiedBy("a", "b"));
    }

    [Theory]
    [InlineData("self ===")]
    [InlineData("self.unknown(1)")]
    [InlineData("other == 1")]
    [InlineData("self.all(x, y > 1)")]
    [InlineData("format.nothing().validate(self).hasValue()")]
    [InlineData("self == 1 ? 2")]
    [InlineData("self == 'x")]
    [InlineData("foo(self)")]
    public void Unsupported_or_invalid_expression_throws(string rule) =>
        Assert.Throws<InvalidOperationException>(() => CelRule.Parse(rule, ""));
}
