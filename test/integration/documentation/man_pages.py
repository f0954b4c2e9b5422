"""Tests that the man pages and the shell completion of sixfoldctl cover everything that --help lists.

It also tests the grammar of the commands, that the completion offers the names in a running cluster, and that usage
errors are explained.
"""
import os
import pathlib
import re
import runpy
import subprocess

from lib.test_case import IntegrationTest, check

PACKAGING = pathlib.Path(__file__).resolve().parents[3] / "packaging"
CHECK_COMMANDS = runpy.run_path(PACKAGING.parent / "test/tools/check_commands.py")


@check
class ManPages(IntegrationTest):
    def help(self, *command):
        """Returns the options and the subcommands that the command's --help lists."""
        done = subprocess.run([self.build / "bin" / command[0], *command[1:], "--help"], capture_output=True, text=True, timeout=20)
        self.assertEqual(done.returncode, 0, done.stderr)
        options = set(re.findall(r"^ +(?:-\w,)?(--[\w-]+)", done.stdout, re.M)) - {"--help", "--version"}
        sections = [section for section in done.stdout.split("\n\n") if not section.startswith(("Arguments:", "Options:"))]
        return options, re.findall(r"^  ([a-z][\w-]*)", "\n".join(sections), re.M)

    def commands(self):
        return {noun: set(self.help("sixfoldctl", noun)[1]) for noun in self.help("sixfoldctl")[1]}

    def manual(self, program):
        page = next((PACKAGING / "man").glob(f"{program}.[0-9]"))
        return re.sub(r"\\f[BIR]", "", page.read_text()).replace("\\-", "-")

    def completed(self, line, cursor=""):
        """Returns the completions that bash offers for the word `cursor` after the arguments in `line`."""
        script = """
            _init_completion() { words=($LINE "$CURSOR"); cword=$((${#words[@]} - 1)); cur=$CURSOR; prev=${words[cword - 1]}; }
            _filedir() { :; }
            sixfoldctl() { "$PROGRAM" "$@"; }
            . "$COMPLETION" && _sixfoldctl && echo "${COMPREPLY[@]}" """
        return subprocess.run(["bash", "-c", script], capture_output=True, text=True, timeout=60, check=True, env={
            **os.environ, "LINE": f"sixfoldctl {line}", "CURSOR": cursor, "PROGRAM": str(self.build / "bin/sixfoldctl"),
            "COMPLETION": str(PACKAGING / "completion/sixfoldctl")}).stdout.split()

    def test_every_option_is_in_the_manual(self):
        for program in ("sixfoldd", "sixfold-storage", "sixfold-compute", "sixfold-proxy", "sixfold-backup", "sixfold-rds-api", "sixfold-publisher",
                        "sixfold-replicator", "sixfold-read-server", "sixfold-postgres"):
            options, _ = self.help(program)
            self.assertTrue(options, program)
            manual = self.manual(program)
            self.assertEqual({option for option in options if option not in manual}, set(), program)

    def test_every_command_is_in_the_manual_and_the_completion(self):
        global_options, verbs = self.help("sixfoldctl")
        self.assertGreater(len(verbs), 10)
        entries = [re.sub(r"^\.\w+ \"?", "", entry) for entry in self.manual("sixfoldctl").split(".TP\n")[1:]]
        for verb in verbs:
            options, subcommands = self.help("sixfoldctl", verb)
            self.assertEqual((options | set(subcommands)) - set(self.completed(verb, "-") + self.completed(verb)), set(), verb)
            for subcommand in subcommands:
                own = self.help("sixfoldctl", verb, subcommand)[0]
                self.assertEqual(set(self.completed(f"{verb} {subcommand}", "-")), own | global_options | {"--help"}, f"{verb} {subcommand}")
                options |= own
            entry = "".join(entry for entry in entries if entry.startswith(f"{verb} ") or entry.startswith(f"{verb}\n"))
            self.assertTrue(entry, f"{verb} has no entry in the manual")
            for word in options | set(subcommands):
                self.assertIn(word, entry, f"{verb} {word} is not in the manual")
        self.assertEqual(set(verbs) - set(self.completed("")), set())

    def test_commands_follow_the_documented_grammar(self):
        guide = (PACKAGING.parent / "docs/how-to/command-line.md").read_text()
        common, own, single = (set(re.findall(r"`([a-z -]+)`", re.search(rf"(?s){start}.*?:\s+(.*?)\n\n", guide)[1]))
                               for start in ("These verbs mean", "have a verb of their own", "consist of one word"))
        commands = self.commands()
        self.assertEqual({noun for noun, verbs in commands.items() if not verbs}, single)
        self.assertEqual({f"{noun} {verb}" for noun, verbs in commands.items() for verb in verbs - common}, own)
        for noun in commands.keys() - single:
            self.assertNotIn(noun + "s", commands)
            self.assertEqual(self.help("sixfoldctl", noun)[0], set(), f"the options of {noun} belong to a verb")
            alone = subprocess.run([self.build / "bin/sixfoldctl", noun], capture_output=True, text=True, timeout=20)
            self.assertIn("specify a command", alone.stderr)
            for verb, counterpart in (("list", "show"), ("create", "delete"), ("add", "remove"), ("unset", "set")):
                if verb in commands[noun] and noun not in ("event", "certificate", "table"):  # Their lists have all the details.
                    self.assertIn(counterpart, commands[noun], noun)

    def test_the_lint_check_knows_the_commands(self):
        commands = self.commands()
        self.assertEqual(CHECK_COMMANDS["commands_in_manual"](), commands)
        text = '`@ status`, `@ logs`, "see `@ --cluster {} "\n  "global status`"'.replace("@", "sixfoldctl")
        self.assertEqual(list(CHECK_COMMANDS["unknown_commands"](text, commands)), ["logs", "global status"])

    def test_the_shell_completes_names_of_the_cluster(self):
        with self.cluster(fakes=True) as cluster:
            def completed(line, cursor=""):
                return self.completed(f"--config {cluster.config_path} {line}", cursor)
            self.assertEqual(completed("instance delete"), ["db-1", "db-2", "db-3"])
            self.assertEqual(completed("endpoint modify", "main"), ["main", "main-ro"])
            self.assertEqual(completed("copy detach"), ["1", "2"])
            self.assertEqual(completed("instance create db-4 --az"), ["az-a", "az-b", "az-c"])
            self.assertIn("proxy.log", completed("log show"))
            self.assertEqual(completed("instance reboot", "--d"), ["--drain-timeout"])
            self.assertEqual(completed("", "failo"), ["failover"])

    def test_the_help_command_prints_the_same_as_the_option(self):
        def printed(*words):
            return subprocess.run([self.build / "bin/sixfoldctl", *words], capture_output=True, text=True, timeout=20, check=True).stdout
        for command in ([], ["cluster", "restore"], ["backtrack"], ["snapshot"], ["snapshot", "copy"]):
            self.assertEqual(printed("help", *command), printed(*command, "--help"))
        self.assertIn("--time TIME", printed("help", "cluster", "restore"))
        self.assertRegex(printed("help"), r"\nMonitor:\n  session ")
        self.assertNotIn("Subcommands:", printed("help"))

    def test_usage_errors_are_explained(self):
        for line, expected in (
                ("", "sixfoldctl: specify a command, such as `status`"),
                ("sttaus", "sixfoldctl: unknown command sttaus. Did you mean `status`?\n"),
                ("reboot db-1", "sixfoldctl: unknown command reboot. Did you mean `instance reboot`?\n"),
                ("version", "sixfoldctl: unknown command version. Did you mean --version?\n"),
                ("cluster failover", "sixfoldctl cluster: unknown command failover. Did you mean `sixfoldctl failover`?\n"),
                ("instance add db-4", "sixfoldctl instance: unknown command add. Did you mean `create`?\n"),
                ("wait --timout=5", "sixfoldctl wait: unknown option --timout. Did you mean --timeout?\n"),
                ("wait --timeout 5MiB", "sixfoldctl wait: --timeout: expected a whole number of seconds"),
                ("help snapshot move", "sixfoldctl help: unknown command snapshot move\n"),
                ("endpoint", "sixfoldctl endpoint: specify a command: list, show, create, modify, delete\n"),
                ("endpoint delte x", "sixfoldctl endpoint: unknown command delte. Did you mean `delete`?\n"),
                ("instance create", "sixfoldctl instance create: name is required\n"),
                ("instance create db-4 --zone az-b", "sixfoldctl instance create: "),
                ("wait --timeout soon", "sixfoldctl wait: ")):
            done = subprocess.run([self.build / "bin/sixfoldctl", *line.split()], capture_output=True, text=True, timeout=20)
            self.assertEqual((done.returncode, done.stdout), (1, ""), line)
            self.assertTrue(done.stderr.startswith(expected), f"{line}: {done.stderr}")
            self.assertIn("--help` for more information", done.stderr)
