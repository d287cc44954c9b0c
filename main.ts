/** The `petrel` command line. Each command loads its options and implementation only when it runs, to keep start-up fast. */
import { enableCompileCache } from 'node:module'
import { Command, CommanderError } from 'commander'
import { ExitCode } from './runner/terminal/exit-code.ts'
import { reportError } from './runner/terminal/report-error.ts'
import { petrelVersion } from './runtime/installation/version.ts'
import { checkCommand } from './commands/catalogue/all-options.ts'
import { end, examples } from './commands/shared-options.ts'

const FIRST_STEPS = `Deterministic simulation testing for JavaScript and TypeScript.

There are three ways to test:
  1. Async nodes       petrel init --async       Your code (--page: a web app)
  2. A state machine   petrel init --machine     A protocol for the simulator
  3. A service check   petrel test -- npm test   A service, from its own tests`

const EXIT_CODES = `
Exit codes:
  0  Passed                          64   Invalid usage or input
  1  A property was violated         69   A required resource is unavailable
  2  Inconclusive                    70   Internal error
  3  Not deterministic, or diverged  130  Interrupted`

/** Runs the command given by the arguments after `petrel`. Sets `process.exitCode` and returns it. */
export async function main(argv: readonly string[]): Promise<number> {
  process.exitCode = undefined
  const program = await createProgram(argv[0])
  await program.parseAsync(argv.length === 0 ? ['--help'] : argv, { from: 'user' }).catch(fail)
  return Number(process.exitCode ?? ExitCode.pass)
}

/** Declares every command and option. If `firstWord` names a command, only that one is declared. */
export async function createProgram(firstWord = ''): Promise<Command> {
  const program = new Command('petrel')
    .description(FIRST_STEPS)
    .option('-v, --version', 'Print the version number')
    .on('option:version', printVersion)
    .helpOption('-h, --help', 'Show help')
    .helpCommand('help [command]', 'Show help for a command')
    .configureHelp({ subcommandTerm: (command) => command.name() })
    .exitOverride()
    .hook('preAction', (_program, command) => checkCommand(command))
    .configureOutput({ outputError: (text, write) => write(text.replace(/^error: /, 'petrel: ')) })
    .showHelpAfterError('See petrel --help.')
    .addHelpText('after', examples('init', 'run raft-kv --bug R14 --bail', 'test -- npm test', 'demo', 'replay --help'))
    .addHelpText('after', EXIT_CODES)
  const isCommand = Object.values(COMMANDS).some((group) => Object.hasOwn(group, firstWord))
  for (const [heading, group] of Object.entries(COMMANDS)) {
    program.commandsGroup(heading)
    for (const [name, declare] of Object.entries(group)) if (!isCommand || name === firstWord) await declare(program)
  }
  // Declared again so that only the top-level help command is in this group: subcommands share the first one.
  return program.commandsGroup('Learn:').helpCommand('help [command]', 'Show help for a command')
}

/** The version is read only on request, since an I/O error before a command begins would not get its exit code. */
function printVersion(): never {
  const version = petrelVersion()
  process.stdout.write(`${version}\n`)
  throw new CommanderError(ExitCode.pass, 'commander.version', version)
}

/**
 * How to declare each command, under the headings of the help. Implementations import their option types, so they are
 * loaded here: the option files doing it would be a cycle.
 */
const COMMANDS: Readonly<Record<string, Readonly<Record<string, (program: Command) => Promise<void>>>>> = {
  'Start here:': {
    init: async (program) => {
      const { addInit } = await import('./commands/init/init-options.ts')
      addInit(program).action(async (folder, options) =>
        end((await import('./commands/init/init.ts')).initCommand(folder, options)),
      )
    },
    run: async (program) => {
      const { addRun } = await import('./commands/run/run-options.ts')
      addRun(program).action(async (scenarios, options) => {
        // Keeping the compiled code of the modules saves about a tenth of a short command.
        enableCompileCache()
        if (options.exhaustive === true)
          return end((await import('./commands/run/exhaustive.ts')).exhaustiveCommand(scenarios, options))
        // Watching a run needs the keyboard, which only the main thread has.
        if (options.watch === true) return end((await import('./commands/run/run.ts')).runCommand(scenarios, options))
        return end((await import('./commands/run/start-thread.ts')).startRunThread({ names: scenarios, options }))
      })
    },
    replay: async (program) => {
      const { addReplay } = await import('./commands/replay/replay-options.ts')
      addReplay(program).action(async (token, options) =>
        end((await import('./commands/replay/replay.ts')).replayCommand(token, options)),
      )
    },
    test: async (program) => {
      const { addTest } = await import('./commands/test/test-options.ts')
      addTest(program).action(async (command, options) =>
        end((await import('./commands/test/test.ts')).testCommand(command, options)),
      )
    },
    demo: async (program) => {
      const { addDemo } = await import('./commands/demo-options.ts')
      const { addRun } = await import('./commands/run/run-options.ts')
      const run = addRun(new Command())
      addDemo(program).action(async (folder) =>
        end((await import('./commands/demo.ts')).demoCommand(folder, run.opts())),
      )
    },
  },
  'Debug a simulated run:': {
    report: async (program) => {
      const { addReport } = await import('./commands/report/report-options.ts')
      addReport(program).action(async (token, options) =>
        end((await import('./commands/report/report.ts')).reportCommand(token, options)),
      )
    },
    shrink: async (program) => {
      const { addShrink } = await import('./commands/failures/shrink-options.ts')
      addShrink(program).action(async (token, options) =>
        end((await import('./commands/failures/shrink.ts')).shrinkCommand(token, options)),
      )
    },
    explore: async (program) => {
      const { addExplore } = await import('./commands/failures/explore-options.ts')
      addExplore(program).action(async (token, options) =>
        end((await import('./commands/failures/explore.ts')).exploreCommand(token, options)),
      )
    },
    diff: async (program) => {
      const { addDiff } = await import('./commands/failures/diff-options.ts')
      addDiff(program).action(async (first, second, options) =>
        end((await import('./commands/failures/diff.ts')).diffCommand(first, second, options)),
      )
    },
  },
  'Manage simulations:': {
    list: async (program) => {
      const { addList } = await import('./commands/list-options.ts')
      addList(program).action(async (options) => end((await import('./commands/list.ts')).listCommand(options)))
    },
    corpus: async (program) => (await import('./commands/failures/corpus-options.ts')).addCorpus(program),
    merge: async (program) => {
      const { addMerge } = await import('./commands/run/merge-options.ts')
      addMerge(program).action(async (files, options) =>
        end((await import('./commands/run/merge.ts')).mergeCommand(files, options)),
      )
    },
    fleet: async (program) => (await import('./commands/run/fleet-options.ts')).addFleet(program),
  },
  'Go further with a service:': {
    record: async (program) => {
      const { addRecord } = await import('./commands/record/record-options.ts')
      addRecord(program).action(async (command, options) =>
        end((await import('./commands/record/record.ts')).recordCommand(command, options)),
      )
    },
    findings: async (program) => {
      const { addFindings } = await import('./commands/findings/findings-options.ts')
      addFindings(program).action(async (folder, options) =>
        end((await import('./commands/findings/findings.ts')).findingsCommand(folder, options)),
      )
    },
    accept: async (program) => {
      const { addAccept } = await import('./commands/findings/findings-options.ts')
      addAccept(program).action(async (folder, options) =>
        end((await import('./commands/findings/accept.ts')).acceptCommand(folder, options)),
      )
    },
  },
  'Other kinds of testing:': {
    check: async (program) => {
      const { addCheck } = await import('./commands/check/check-options.ts')
      addCheck(program).action(async (files, options) =>
        end((await import('./commands/check/check.ts')).checkCommand(files, options)),
      )
    },
    chaos: async (program) => {
      const { addChaos } = await import('./commands/chaos/chaos-options.ts')
      addChaos(program).action(async (scenario, options) =>
        end((await import('./commands/chaos/chaos.ts')).chaosCommand(scenario, options)),
      )
    },
    maelstrom: async (program) => {
      const { addMaelstrom } = await import('./commands/maelstrom/maelstrom-options.ts')
      const { addMaelstromTest } = await import('./commands/maelstrom/maelstrom-test-options.ts')
      const maelstrom = addMaelstrom(program).action(async (workload, file, args, options) => {
        const { maelstromCommand } = await import('./commands/maelstrom/maelstrom.ts')
        return end(maelstromCommand(workload, { program: file, arguments: args }, options))
      })
      addMaelstromTest(maelstrom).action(async (args, options) =>
        end((await import('./commands/maelstrom/maelstrom-test.ts')).maelstromTestCommand(args, options)),
      )
    },
    mutants: async (program) => {
      const { addMutants } = await import('./commands/mutants-options.ts')
      addMutants(program).action(async (options) =>
        end((await import('./commands/mutants.ts')).mutantsCommand(options)),
      )
    },
    bench: async (program) => {
      const { addBench } = await import('./bench/options.ts')
      addBench(program).action(async (options) => end((await import('./bench/command.ts')).benchCommand(options)))
    },
  },
  'Run the bundled systems:': {
    setup: async (program) => (await import('./commands/cluster/cluster-options.ts')).addSetup(program),
    up: async (program) => (await import('./commands/cluster/cluster-options.ts')).addUp(program),
    node: async (program) => (await import('./commands/cluster/cluster-options.ts')).addNode(program),
    client: async (program) => (await import('./commands/cluster/cluster-options.ts')).addClient(program),
    data: async (program) => (await import('./commands/pipeline/pipeline-options.ts')).addData(program),
    compute: async (program) => (await import('./commands/pipeline/pipeline-options.ts')).addCompute(program),
  },
  'Learn:': {
    learn: async (program) => {
      const { addLearn } = await import('./commands/learn/learn-options.ts')
      addLearn(program).action(async (lesson, options) =>
        end((await import('./commands/learn/learn.ts')).learnCommand(lesson, options)),
      )
    },
    lab: async (program) => (await import('./commands/lab/lab-options.ts')).addLab(program),
  },
}

/** Prints an error and sets the matching exit code. */
export function fail(error: unknown): void {
  if (error instanceof CommanderError) process.exitCode = error.exitCode === 0 ? ExitCode.pass : ExitCode.usage
  else process.exitCode = reportError(error)
}
