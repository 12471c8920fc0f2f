using Clarion.Proxy.Exchanges;

namespace Clarion.Proxy.Filters.Access.SignIn;

/// <summary>The content of a session cookie. It has no token.</summary>
internal sealed record Session(DateTimeOffset CreatedAt, UserClaims Claims)
{
    /// <summary>The claims that every session has, because backends receive them.</summary>
    public static string[] StandardClaims { get; } =
        [UserClaims.Subject, UserClaims.Email, UserClaims.Groups, UserClaims.PreferredUsername];

    /// <summary>The name under which the user recognizes the account.</summary>
    public string DisplayName => Claims.FindFirst(UserClaims.Email) ?? Claims.FindFirst(UserClaims.PreferredUsername)
        ?? Claims.FindFirst(UserClaims.Subject) ?? "";

    public static Session Read(BinaryReader reader)
    {
        var createdAt = DateTimeOffset.FromUnixTimeSeconds(reader.ReadInt64());
        var claims = new (string, string[])[reader.Read7BitEncodedInt()];
        for (var i = 0; i < claims.Length; i++)
            claims[i] = (i < StandardClaims.Length ? StandardClaims[i] : reader.ReadString(), reader.ReadStrings());
        return new Session(createdAt, new UserClaims(claims));
    }

    /// <summary>Writes the session, whose claims must start with <see cref="StandardClaims"/>.</summary>
    public void Write(BinaryWriter writer)
    {
        writer.Write(CreatedAt.ToUnixTimeSeconds());
        writer.Write7BitEncodedInt(Claims.Claims.Length);
        foreach (var (index, (name, values)) in Claims.Claims.Index())
        {
            if (index >= StandardClaims.Length)
                writer.Write(name);
            writer.WriteStrings(values);
        }
    }
}

/// <summary>Encodes the lists in sealed values.</summary>
internal static class StringLists
{
    public static string[] ReadStrings(this BinaryReader reader)
    {
        var values = new string[reader.Read7BitEncodedInt()];
        for (var i = 0; i < values.Length; i++)
            values[i] = reader.ReadString();
        return values;
    }

    public static void WriteStrings(this BinaryWriter writer, string[] values)
    {
        writer.Write7BitEncodedInt(values.Length);
        Array.ForEach(values, writer.Write);
    }
}
