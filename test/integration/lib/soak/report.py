"""Writes the report of the soak test in Markdown."""
import collections
import re


def table(header, rows):
    return "\n".join("| " + " | ".join(map(str, row)) + " |" for row in (header, ["---"] * len(header), *rows))


def kinds_of_errors(lines):
    """Counts the errors in the logs. Messages that differ only in their numbers are of one kind."""
    messages = (line.split(" error ", 1)[1] for line in lines if " error [" in line)
    return collections.Counter(re.sub(r"[0-9a-f]*\d[0-9a-f]*", "N", message)[:160].replace("|", "/") for message in messages)


def write_report(path, soak, seed, problems):
    outcomes = [(name, ", ".join(f"{count} {outcome}" for outcome, count in counts.most_common())) for name, counts in soak.workloads.outcomes().items()]
    rounds = [(f"{each.minute:.1f}", each.operation + " (repeated)" * each.was_repeated, each.fault, f"{each.outage_s:.0f}") for each in soak.rounds]
    path.write_text("\n\n".join((
        "# Report of the soak test",
        f"The test {'FAILED' if problems else 'passed'} after {soak.minute():.0f} minutes and {len(soak.rounds)} rounds, with the seed {seed}. "
        f"The workloads were paused for {soak.paused_s:.0f} s in total, while the data was compared.",
        *(f"- {problem}" for problem in problems),
        "## Workloads", table(("Workload", "Outcomes"), outcomes),
        "## Resources", "The values are sums over the three hosts. Faults and upgrades end at the dotted line.", "![Resources](resources.svg)",
        "## Rounds", "Writes are tried once a second, so a pause of about 1 s is normal.",
        table(("Minute", "Operation", "Fault", "Longest pause in writes (s)"), rounds),
        "## Errors in the logs", table(("Message", "Count"), kinds_of_errors(soak.log_lines()).most_common()))) + "\n")
