/** The `petrel` command line. Each command loads its implementation only when it runs, to keep start-up fast. */
import { enableCompileCache } from 'node:module'
import { Command, CommanderError } from 'commander'
import { UsageError } from './sim/validation/usage-error.ts'
import { addRun } from './commands/run/run-options.ts'
import { addMerge } from './commands/run/merge-options.ts'
import { addFleet } from './commands/run/fleet-options.ts'
import { addReplay } from './commands/replay/replay-options.ts'
import { addMutants } from './commands/mutants-options.ts'
import { addList } from './commands/list-options.ts'
import { addShrink } from './commands/failures/shrink-options.ts'
import { addExplore } from './commands/failures/explore-options.ts'
import { addCorpus } from './commands/failures/corpus-options.ts'
import { addAccept, addFindings } from './commands/findings/findings-options.ts'
import { addDiff } from './commands/failures/diff-options.ts'
import { addReport } from './commands/report/report-options.ts'
import { addCheck } from './commands/check/check-options.ts'
import { addCluster } from './commands/cluster/cluster-options.ts'
import { addChaos } from './commands/chaos/chaos-options.ts'
import { addBench } from './bench/options.ts'
import { addDemo } from './commands/demo-options.ts'
import { addInit } from './commands/init/init-options.ts'
import { addTest } from './commands/test/test-options.ts'
import { addRecord } from './commands/record/record-options.ts'
import { addMaelstrom } from './commands/maelstrom/maelstrom-options.ts'
import { addLab } from './commands/lab/lab-options.ts'
import { addMaelstromTest } from './commands/maelstrom/maelstrom-test-options.ts'
import { addLearn } from './commands/learn/learn-options.ts'
import { addCompute, addData } from './commands/pipeline/pipeline-options.ts'
import { ExitCode } from './runner/terminal/exit-code.ts'
import { systemRefusal } from './runner/terminal/system-refusal.ts'
import { UnavailableError } from './runner/terminal/unavailable-error.ts'
import { petrelVersion } from './runtime/installation/version.ts'
import { checkCommand } from './commands/catalogue/all-options.ts'
import { end, examples } from './commands/shared-options.ts'

const BUG_REPORT = 'This is a bug in Petrel or in a scenario. Set PETREL_STACK=1 to see the stack trace.'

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
  await createProgram()
    .parseAsync(argv.length === 0 ? ['--help'] : argv, { from: 'user' })
    .catch(fail)
  return Number(process.exitCode ?? ExitCode.pass)
}

/** Declares every command and option. */
export function createProgram(): Command {
  const program = new Command('petrel')
    .description(FIRST_STEPS)
    .version(petrelVersion(), '-v, --version', 'Print the version number')
    .helpOption('-h, --help', 'Show help')
    .helpCommand('help [command]', 'Show help for a command')
    .configureHelp({ subcommandTerm: (command) => command.name() })
    .exitOverride()
    .hook('preAction', (_program, command) => checkCommand(command))
    .configureOutput({ outputError: (text, write) => write(text.replace(/^error: /, 'petrel: ')) })
    .showHelpAfterError('See petrel --help.')
    .addHelpText('after', examples('init', 'run raft-kv --bug R14 --bail', 'test -- npm test', 'demo', 'replay --help'))
    .addHelpText('after', EXIT_CODES)
  addCommands(program)
  // Declared again so that only the top-level help command is in this group: subcommands share the first one.
  return program.commandsGroup('Learn:').helpCommand('help [command]', 'Show help for a command')
}

/** Implementations import their option types, so they are loaded here: the option files doing it would be a cycle. */
function addCommands(program: Command): void {
  program.commandsGroup('Start here:')
  addInit(program).action(async (folder, options) =>
    end((await import('./commands/init/init.ts')).initCommand(folder, options)),
  )
  const run = addRun(program).action(async (scenarios, options) => {
    // Keeping the compiled code of the modules saves about a tenth of a short command.
    enableCompileCache()
    if (options.exhaustive === true)
      return end((await import('./commands/run/exhaustive.ts')).exhaustiveCommand(scenarios, options))
    return end((await import('./commands/run/run.ts')).runCommand(scenarios, options))
  })
  addReplay(program).action(async (token, options) =>
    end((await import('./commands/replay/replay.ts')).replayCommand(token, options)),
  )
  addTest(program).action(async (command, options) =>
    end((await import('./commands/test/test.ts')).testCommand(command, options)),
  )
  addDemo(program).action(async (folder) => end((await import('./commands/demo.ts')).demoCommand(folder, run.opts())))

  program.commandsGroup('Debug a simulated run:')
  addReport(program).action(async (token, options) =>
    end((await import('./commands/report/report.ts')).reportCommand(token, options)),
  )
  addShrink(program).action(async (token, options) =>
    end((await import('./commands/failures/shrink.ts')).shrinkCommand(token, options)),
  )
  addExplore(program).action(async (token, options) =>
    end((await import('./commands/failures/explore.ts')).exploreCommand(token, options)),
  )
  addDiff(program).action(async (first, second, options) =>
    end((await import('./commands/failures/diff.ts')).diffCommand(first, second, options)),
  )

  program.commandsGroup('Manage simulations:')
  addList(program).action(async (options) => end((await import('./commands/list.ts')).listCommand(options)))
  addCorpus(program)
  addMerge(program).action(async (files, options) =>
    end((await import('./commands/run/merge.ts')).mergeCommand(files, options)),
  )
  addFleet(program)

  program.commandsGroup('Go further with a service:')
  addRecord(program).action(async (command, options) =>
    end((await import('./commands/record/record.ts')).recordCommand(command, options)),
  )
  addFindings(program).action(async (folder, options) =>
    end((await import('./commands/findings/findings.ts')).findingsCommand(folder, options)),
  )
  addAccept(program).action(async (folder, options) =>
    end((await import('./commands/findings/accept.ts')).acceptCommand(folder, options)),
  )

  program.commandsGroup('Other kinds of testing:')
  addCheck(program).action(async (files, options) =>
    end((await import('./commands/check/check.ts')).checkCommand(files, options)),
  )
  addChaos(program).action(async (scenario, options) =>
    end((await import('./commands/chaos/chaos.ts')).chaosCommand(scenario, options)),
  )
  const maelstrom = addMaelstrom(program).action(async (workload, file, args, options) => {
    const { maelstromCommand } = await import('./commands/maelstrom/maelstrom.ts')
    return end(maelstromCommand(workload, { program: file, arguments: args }, options))
  })
  addMaelstromTest(maelstrom).action(async (args, options) =>
    end((await import('./commands/maelstrom/maelstrom-test.ts')).maelstromTestCommand(args, options)),
  )
  addMutants(program).action(async (options) => end((await import('./commands/mutants.ts')).mutantsCommand(options)))
  addBench(program).action(async (options) => end((await import('./bench/command.ts')).benchCommand(options)))

  program.commandsGroup('Run the bundled systems:')
  addCluster(program)
  addData(program)
  addCompute(program)

  program.commandsGroup('Learn:')
  addLearn(program).action(async (lesson, options) =>
    end((await import('./commands/learn/learn.ts')).learnCommand(lesson, options)),
  )
  addLab(program)
}

function exitCodeFor(error: unknown): number {
  if (error instanceof UsageError && error.code === 'not-deterministic') return ExitCode.diverged
  if (error instanceof UsageError) return error.code === 'unavailable' ? ExitCode.unavailable : ExitCode.usage
  return error instanceof UnavailableError || systemRefusal(error) !== undefined
    ? ExitCode.unavailable
    : ExitCode.internal
}

/** Prints an error and sets the matching exit code. */
export function fail(error: unknown): void {
  if (error instanceof CommanderError) {
    process.exitCode = error.exitCode === 0 ? ExitCode.pass : ExitCode.usage
    return
  }
  const code = exitCodeFor(error)
  process.exitCode = code
  const message = systemRefusal(error) ?? (error instanceof Error ? error.message : String(error))
  process.stderr.write(`petrel: ${message}\n${code === ExitCode.internal ? `${BUG_REPORT}\n` : ''}`)
  if (process.env['PETREL_STACK'] && error instanceof Error) process.stderr.write(`${error.stack}\n`)
}
