using Clarion.Translation.Inputs;

namespace Clarion.Translation.Budgets;

/// <summary>An amount that an object needs from a budget of its namespace.</summary>
/// <param name="SharedName">
/// The name of what is paid for, if all objects that use it pay for it once. Otherwise null.
/// </param>
/// <param name="Scope">The part of the namespace that has the limit to itself, such as a hostname, or null.</param>
internal readonly record struct Charge(Budget Budget, long Amount, string? SharedName = null, string? Scope = null);

/// <summary>Everything that an object needs from the budgets of its namespace.</summary>
/// <param name="Steps">The work that was done for the object.</param>
/// <param name="IsComplete">False if the work was stopped at the limit for one object.</param>
internal sealed record BudgetDemand(long Steps, IReadOnlyList<Charge> Charges, bool IsComplete);

/// <summary>The verdict for an object that is over budget.</summary>
/// <param name="HasGuard">Whether the object's protected traffic is blocked by a guard.</param>
internal sealed record BudgetRejection(Diagnostic Error, bool HasGuard);
