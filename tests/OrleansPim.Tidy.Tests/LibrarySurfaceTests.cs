using System.ComponentModel;
using System.Reflection;
using OrleansPim.Client;
using OrleansPim.Contracts.Subscribers;

namespace OrleansPim.Tests.Tidy;

/// <summary>Goal: an editor offers a program only the messages that it can use. Method: follow the signatures of the library's visible members.</summary>
public sealed class LibrarySurfaceTests
{
    private const BindingFlags Public = BindingFlags.Public | BindingFlags.Instance | BindingFlags.Static | BindingFlags.DeclaredOnly;

    private static readonly Type[] Library = typeof(PimClient).Assembly.GetExportedTypes();
    private static readonly Type[] Contracts = typeof(ISubscriberGrain).Assembly.GetExportedTypes();

    [Fact]
    public void Type_that_only_connects_our_own_processes_is_hidden_or_internal()
    {
        var reached = new HashSet<Type>();

        // A static class has constants or extension methods, which no signature names.
        foreach (var root in Library.Concat(Contracts.Where(type => type is { IsAbstract: true, IsSealed: true } || type.IsSubclassOf(typeof(Exception)))))
            Reach(root, reached);

        var plumbing = Contracts.Where(type => !IsHidden(type) && !IsGenerated(type) && !reached.Contains(type)).Select(type => type.Name);
        Assert.False(plumbing.Any(), $"Make these internal or, if a grain interface names them, hide them: {string.Join(' ', plumbing)}");
    }

    private static bool IsHidden(MemberInfo member) => member.GetCustomAttribute<EditorBrowsableAttribute>()?.State == EditorBrowsableState.Never;

    private static bool IsGenerated(Type type) => type.Namespace?.StartsWith("OrleansCodeGen", StringComparison.Ordinal) == true || type.Name.StartsWith('<');

    private static void Reach(Type type, HashSet<Type> reached)
    {
        Type?[] parts = [type.GetElementType(), .. type.GenericTypeArguments];
        foreach (var part in parts.OfType<Type>())
            Reach(part, reached);
        var isOurs = Library.Contains(type) || Contracts.Contains(type);
        if (!isOurs || IsHidden(type) || !reached.Add(type))
            return;

        var named = type.GetMembers(Public).Where(member => !IsHidden(member)).SelectMany(TypesOf);
        var derived = Contracts.Where(other => other.BaseType == type);
        foreach (var next in named.Concat(derived).Concat(type.GetInterfaces()))
            Reach(next, reached);
    }

    private static IEnumerable<Type> TypesOf(MemberInfo member) => member switch
    {
        PropertyInfo property => [property.PropertyType],
        FieldInfo field => [field.FieldType],
        MethodInfo { IsSpecialName: false } method => method.GetParameters().Select(parameter => parameter.ParameterType).Append(method.ReturnType),
        ConstructorInfo constructor => constructor.GetParameters().Select(parameter => parameter.ParameterType),
        _ => [],
    };
}
