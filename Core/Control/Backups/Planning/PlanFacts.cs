using System.Collections.Immutable;
using SwarmOrleans.Control.Calls;

namespace SwarmOrleans.Control.Backups;

/// <summary>The answers that the target and the nodes have given for one order. Immutable.</summary>
internal sealed class PlanFacts
{
    private readonly ImmutableDictionary<string, object> _answers;

    private PlanFacts(ImmutableDictionary<string, object> answers) => _answers = answers;

    public static PlanFacts None { get; } = new([]);

    /// <param name="question">What was asked.</param>
    /// <param name="answer">Of the question's type, or the <see cref="UseCaseException"/> of its failure.</param>
    public PlanFacts With(Question question, object answer) => new(_answers.SetItem(question.Key, answer));

    /// <summary>Those of these questions that have not been asked; null if all have.</summary>
    public OpenQuestions? OpenAmong(IEnumerable<Question> questions)
    {
        var open = questions.Where(question => !_answers.ContainsKey(question.Key)).ToList();
        return open.Count == 0 ? null : new OpenQuestions(open);
    }

    public UseCaseException? FailureOf(Question question) => _answers[question.Key] as UseCaseException;

    /// <exception cref="UseCaseException">Asking has failed.</exception>
    public T AnswerTo<T>(Question question)
    {
        if (FailureOf(question) is { } failure)
        {
            throw failure;
        }

        return (T)_answers[question.Key];
    }
}

/// <summary>What must be asked before a plan can go on.</summary>
internal sealed record OpenQuestions(IReadOnlyList<Question> Questions);
