import { existsSync, mkdirSync, readdirSync, rmSync, statSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { UsageError } from '../../sim/validation/usage-error.ts'
import type { Scenario, Settings } from '../../explore/scenario/scenario.ts'
import { seedText } from '../../reports/text/words.ts'
import { type Catalogue, configOf } from '../../runner/project/catalogue.ts'
import { warn } from '../../runner/terminal/output.ts'
import { type ChaosRun, type ChaosRunRequest, runOnce } from '../../runner/chaos/run.ts'
import { SpareProcesses } from '../../runner/chaos/servers/spare-processes.ts'
import { protectRecording } from '../../runtime/recording/record-to.ts'
import { requestOf } from '../run/run-request.ts'
import type { ChaosOptions } from './chaos-options.ts'
import { brokerFor } from './rabbitmq.ts'
import type { ChaosTarget } from './chaos-target.ts'
import { listRefusals } from '../../systems/own/socket-warnings.ts'

/**
 * Multipliers for the simulation defaults. Each client waits for its response however long faults delay it, so many
 * clients with few operations achieve more than a few with many.
 */
const CLIENTS_TIMES = 10
const OPERATIONS_TIMES = 4
/** Another process can take a free port before we bind it. */
const ATTEMPTS = 3
const PORT_TAKEN = /EADDRINUSE|:\d+ is taken/

/** Runs each server of a scenario in its own process and applies the planned faults to it. */
export async function scenarioServers(
  scenario: Scenario,
  catalogue: Catalogue,
  options: ChaosOptions,
): Promise<ChaosTarget> {
  if (options.record !== undefined) refuseFull(options.record)
  // These runs give every client a fixed address, which a deployment may not.
  if (configOf(catalogue, scenario) !== undefined) listRefusals(scenario).forEach((refusal) => warn(refusal))
  const broker = await brokerFor(scenario, options)
  const settings = chaosSettings(scenario, options)
  const processes = new SpareProcesses({ scenario: scenario.name, config: catalogue.configPath })
  const warned = new Set<string>()
  const warnOnce = (sentence: string): void => {
    if (!warned.has(sentence)) warn(sentence)
    warned.add(sentence)
  }
  return {
    scenario,
    settings,
    run: (planned) =>
      inFreePorts({
        ...planned,
        scenario,
        settings,
        nemesis: options.nemesis,
        strategy: options.strategy,
        processes,
        broker,
        record: recordingOf(options, planned.seed),
        onUnrecorded: warnOnce,
        onLeft: warn,
      }),
    close: () => processes.close(),
  }
}

async function inFreePorts(request: ChaosRunRequest): Promise<ChaosRun> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await runOnce(request)
    } catch (error) {
      if (attempt === ATTEMPTS || !PORT_TAKEN.test((error as Error).message)) throw error
      for (const folder of [request.directory, request.record])
        if (folder !== undefined) rmSync(folder, { recursive: true, force: true })
    }
  }
}

function recordingOf({ record }: ChaosOptions, seed: number): string | undefined {
  if (record === undefined) return undefined
  const folder = join(resolve(record), `seed-${seedText(seed)}`)
  protectRecording(resolve(record))
  // Throws if another `petrel chaos` is using the folder.
  mkdirSync(folder)
  return folder
}

function chaosSettings(scenario: Scenario, options: ChaosOptions): Settings {
  const { config: _config, ...rest } = options
  const { settings } = requestOf(scenario, rest)
  return {
    ...settings,
    clients: options.clients ?? scenario.real?.clients ?? settings.clients * CLIENTS_TIMES,
    operations: options.operations ?? scenario.real?.operations ?? settings.operations * OPERATIONS_TIMES,
  }
}

/** A new recording could not be separated from existing files. */
function refuseFull(folder: string): void {
  if (existsSync(folder) && (!statSync(folder).isDirectory() || readdirSync(folder).length > 0))
    throw new UsageError('folder-in-use', `--record ${folder}: this path is already in use. Choose a new folder.`)
}
