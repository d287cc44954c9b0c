import { MessageChannel, type MessagePort } from 'node:worker_threads'
import ignore from 'ignore'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import type { CodeCoverage } from '../../reports/code-coverage.ts'
import { type Catalogue, configOf } from '../project/catalogue.ts'
import { shippedScenarios } from '../project/shipped-scenarios.ts'
import type { OpenRunner, Runner } from '../sweep/task.ts'
import { WorkerPool } from '../sweep/worker-pool.ts'
import { unlessAborted } from '../terminal/interruption.ts'
import { coverageOf, mergeScripts } from './totals.ts'
import type { CoverageRequest, MeasuredScript } from './worker.ts'

export interface CoverageOptions {
  /** Patterns as in `.gitignore`. Default: the user's files, or the folders of a bundled scenario. */
  readonly include: readonly string[] | undefined
  readonly exclude: readonly string[] | undefined
  readonly jobs: number
  readonly signal: AbortSignal
}

export interface CoverageMeter {
  /** Opens workers that count the branches that they execute. */
  readonly openRunner: OpenRunner
  /** The coverage of all runners that have been closed. */
  result(): CodeCoverage
}

/** These hold planted bugs, properties and test clients, whose branches a correct system does not take. */
const TEST_FOLDERS = ['bugs', 'properties', 'checks', 'trial'].map((folder) => `nodes/*/${folder}/`)

/** Measures which branches of the scenarios' state machines run, with V8's block coverage. */
export function coverageMeter(
  catalogue: Catalogue,
  scenarios: readonly Scenario[],
  { include, exclude = [], jobs, signal }: CoverageOptions,
): CoverageMeter {
  const scripted = scenarios.find((scenario) => scenario.scripted === true)
  if (scripted !== undefined)
    throw new UsageError('bad-option', `--coverage measures state machines, but ${scripted.name} is a script test.`)
  const bundled = scenarios.filter((scenario) => configOf(catalogue, scenario) === undefined)
  const request: CoverageRequest = {
    files: bundled.length < scenarios.length ? catalogue.files : [],
    includesBundled: bundled.length > 0,
  }
  const scripts = new Map<string, MeasuredScript>()
  const openRunner = (maxTasks: number): Runner => {
    const ports: MessagePort[] = []
    const connect = (): MessagePort => {
      const { port1, port2 } = new MessageChannel()
      ports.push(port1)
      return port2
    }
    const entry = { url: new URL('./worker.js', import.meta.url), connect }
    const pool = new WorkerPool(catalogue, Math.max(1, Math.min(jobs, maxTasks)), entry)
    const close = async (): Promise<void> => {
      const measured = await unlessAborted(Promise.all(ports.map((port) => collect(port, request))), signal)
      mergeScripts(scripts, measured?.flat() ?? [])
      await pool.close()
    }
    return { parallel: pool.parallel, run: (task) => pool.run(task), verify: (task) => pool.verify(task), close }
  }
  const [included, excluded] = [include && matcher(include), matcher(exclude)]
  const [isInSystem, isTestCode] = [matcher(bundled.flatMap(foldersOf)), matcher(TEST_FOLDERS)]
  const isReported = (file: string, isBundled: boolean): boolean => {
    if (excluded(file) || (isBundled && isTestCode(file))) return false
    return included?.(file) ?? (!isBundled || isInSystem(file))
  }
  return { openRunner, result: () => coverageOf([...scripts.values()], isReported) }
}

/** The port closes without an answer if its worker has died, which the sweep reports. */
function collect(port: MessagePort, request: CoverageRequest): Promise<readonly MeasuredScript[]> {
  return new Promise((resolve) => {
    port.once('message', resolve)
    port.once('close', () => resolve([]))
    port.postMessage(request)
  })
}

function foldersOf({ name }: Scenario): readonly string[] {
  const folders = shippedScenarios.find((shipped) => shipped.name === name)?.folders ?? []
  return folders.map((folder) => `nodes/${folder}/`)
}

function matcher(patterns: readonly string[]): (file: string) => boolean {
  const rules = ignore().add([...patterns])
  // Such patterns cannot name a parent folder.
  return (file) => rules.ignores(file.replace(/^(?:\.\.\/)+/, ''))
}
