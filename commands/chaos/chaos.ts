import { copyFileSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, relative, resolve } from 'node:path'
import { UsageError } from '../../sim/validation/usage-error.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import { seedText } from '../../reports/text/words.ts'
import { loadCatalogue } from '../../runner/project/catalogue.ts'
import { endLeftServers } from '../../runner/chaos/servers/left-servers.ts'
import type { ChaosOptions } from './chaos-options.ts'
import { reportChaos } from './chaos-report.ts'
import { withoutKnown } from '../../runner/chaos/known.ts'
import type { ChaosRun } from '../../runner/chaos/run.ts'
import { DataDirectoryInUse, type DataLock, lockDataDirectory } from '../../runtime/host/data/data-lock.ts'
import { listenForInterruption } from '../../runner/terminal/interruption.ts'
import { sendConsoleToStderr, warn } from '../../runner/terminal/output.ts'
import { ProgressLine } from '../../runner/terminal/progress.ts'
import { systemRefusal } from '../../runner/terminal/system-refusal.ts'
import { temporaryFolder } from '../../runtime/host/data/temporary-folder.ts'
import { UnavailableError } from '../../runner/terminal/unavailable-error.ts'
import { endWithoutDirectory } from '../lost-directory.ts'
import { chooseScenarios, rangeOf } from '../run/run-request.ts'
import { scenarioServers } from './scenario-servers.ts'
import type { ChaosTarget } from './chaos-target.ts'
import { refuseAsyncNodes } from '../../explore/scenario/async-nodes.ts'
import { DEFAULT_SCENARIO } from '../catalogue/help.ts'

/** Runs the plan of each seed against real processes and reports the results. Returns the exit code. */
export async function chaosCommand(name: string | undefined, options: ChaosOptions): Promise<number> {
  const names = name === undefined ? [] : [name]
  const catalogue = await loadCatalogue(options.config, names)
  const [scenario] = chooseScenarios(catalogue, names, options.bug)
  if (scenario === undefined)
    throw new UsageError('no-scenario', `No scenario is configured. Pass a scenario name, such as ${DEFAULT_SCENARIO}.`)
  refuseAsyncNodes(scenario, 'sockets')
  sendConsoleToStderr()
  const target =
    options.https === true
      ? (await import('./whole-nodes.ts')).wholeNodes(scenario, options)
      : await scenarioServers(scenario, catalogue, options)
  const { signal } = listenForInterruption(['SIGINT', 'SIGTERM', 'SIGHUP'])
  const run = async (directory: string): Promise<number> => {
    const finished = await runAll(target, options, directory, signal).finally(() => target.close())
    return reportChaos(target.scenario, finished, {
      settings: target.settings,
      json: options.json === true,
      interrupted: signal.aborted,
      expectFail: options.expectFail === true,
      strategy: options.strategy,
      nemesis: options.nemesis,
      isHttps: options.https === true,
    })
  }
  try {
    return await withFolder(options, run)
  } catch (error) {
    const refusal = systemRefusal(error)
    throw refusal === undefined ? error : new UnavailableError(`No verdict. ${refusal}`)
  }
}

/** Runs `work` with a locked folder for data and histories. A temporary folder is always removed afterwards. */
async function withFolder<T>(options: ChaosOptions, work: (directory: string) => Promise<T>): Promise<T> {
  if (!isKept(options)) return inTemporaryFolder(work)
  const directory =
    options.directory === undefined ? mkdtempSync(join(tmpdir(), 'petrel-chaos-kept-')) : resolve(options.directory)
  const { unlock } = await locked(directory)
  try {
    endLeftServers(directory)
    return await work(directory)
  } finally {
    unlock()
    warn(`the ${options.keep === true ? 'histories and node data' : 'histories'} are in ${directory}.`)
  }
}

async function inTemporaryFolder<T>(work: (directory: string) => Promise<T>): Promise<T> {
  const { path, remove } = await temporaryFolder('chaos', endLeftServers)
  try {
    return await work(path)
  } finally {
    remove()
  }
}

async function runAll(
  { scenario, settings, run: runOne }: ChaosTarget,
  options: ChaosOptions,
  directory: string,
  signal: AbortSignal,
): Promise<readonly ChaosRun[]> {
  const { firstSeed, runs, timeLimitMs = Infinity } = rangeOf({ seed: 1, ...options, ...onlyOne(options) })
  const startedMs = performance.now()
  const progress = new ProgressLine()
  const finished: ChaosRun[] = []
  while (finished.length < runs && !signal.aborted) {
    const leftMs = timeLimitMs - (performance.now() - startedMs)
    if (finished.length > 0 && leftMs < settings.durationMs) break
    const seed = firstSeed + finished.length
    const folder = join(directory, `seed-${seedText(seed)}`)
    rmSync(folder, { recursive: true, force: true })
    const ended = (): number => finished.reduce((sum, { operations }) => sum + operations.ok + operations.fail, 0)
    const judged = await runOne({
      seed,
      directory: folder,
      temporaryFolder: isKept(options) ? undefined : directory,
      historyFile: join(directory, `history-${seedText(seed)}.jsonl`),
      mostMs: leftMs,
      signal,
      onProgress: (now) =>
        progress.draw(
          () =>
            `chaos ${scenario.name}: run ${finished.length + 1}, seed ${seedText(seed)}, ${ended() + now} operations`,
        ),
    })
    const run = withoutKnown(scenario, judged)
    finished.push(kept(scenario, run, options, signal.aborted))
    if (options.keep !== true) rmSync(folder, { recursive: true, force: true })
    if (options.bail === true && run.verdict === 'violated') break
  }
  progress.clear()
  return finished
}

/** Whether the user asked to keep the folder. */
function isKept({ directory, keep }: ChaosOptions): boolean {
  return directory !== undefined || keep === true
}

/** Copies the history out of the temporary folder if the run did not pass or was interrupted. */
function kept(scenario: Scenario, run: ChaosRun, options: ChaosOptions, interrupted: boolean): ChaosRun {
  if (isKept(options)) return run
  if (run.verdict === 'ok' && !interrupted) return { ...run, historyFile: '' }
  const historyFile = `petrel-chaos-${scenario.name}-${seedText(run.seed)}.jsonl`
  copyFileSync(run.historyFile, historyFile)
  return { ...run, historyFile: relative('.', historyFile) }
}

/** Defaults to one run without `--runs` or `--time-limit`. */
function onlyOne({ runs, timeLimit }: ChaosOptions): { readonly runs?: number } {
  return runs === undefined && timeLimit === undefined ? { runs: 1 } : {}
}

async function locked(directory: string): Promise<DataLock> {
  try {
    return await lockDataDirectory(directory, { onWait: warn, onLost: endWithoutDirectory })
  } catch (error) {
    if (!(error instanceof DataDirectoryInUse)) throw error
    throw new UsageError('directory-in-use', `--directory ${error.message}.`)
  }
}
