namespace Clarion.Api.Vocabulary;

/// <summary>The names of the Secrets that hold the encryption keys for gossip between speakers.</summary>
public static class GossipSecrets
{
    /// <summary>The Secret that the user can provide. It has the same name as in MetalLB.</summary>
    public const string UserProvided = "memberlist";

    /// <summary>The Secret that the controller manages. Speakers use it if the user provides none.</summary>
    public const string ControllerManaged = "clarion-gossip";

    /// <summary>
    /// The entry that holds the encryption key. Other entries of the Secret are used only to decrypt.
    /// </summary>
    public const string PrimaryKeyEntry = "secretkey";
}
