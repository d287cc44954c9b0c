/** `raft-kv` is deployed like any system with routes. Its command line is a further client. */
import type { PlainData } from '../../../sim/machine/machine.ts'
import { type HttpRequest, isHttpRequest } from '../../../nodes/system/http/messages.ts'
import { raftKvHttp } from '../../../scenarios/raft-kv-http.ts'
import { planTask, tasksOf } from '../cluster/tasks.ts'
import { systemDriver } from '../own/system-driver.ts'
import { type Actor, failureOfCommand, printedDocument, type Result } from '../site/actor.ts'
import { DESK_ROLE } from '../../../explore/scenario/deployed.ts'
import type { Driver } from '../site/driver.ts'
import { DIRECTORY, filesUnder } from '../site/files.ts'

const TYPIST = 'typist'
const DESK = 'desk'
const STATUSES = [200, 400, 404, 409, 413, 503, 504, 507]
const KEYS = ['petrel', 'tern']

type Typed = readonly [action: 'get' | 'delete', key: string] | readonly [action: 'set', key: string, value: string]

const overHttp = systemDriver(raftKvHttp, { source: undefined, statuses: STATUSES })

export const raftKvDriver: Driver = {
  ...overHttp,
  defaults: { nodes: 3, clients: 3, operations: 60, durationMs: 8000 },
  workload: (client, count, random, settings, choose) => {
    const planned = overHttp.workload(client, count, random, settings, choose)
    const operations = planned.map(({ atMs, input }, index) => ({
      atMs,
      input: withOwnValue(input, `${client}.${index}`),
    }))
    if (client > 0 || random.chance(0.5)) return operations
    const key = random.pick(KEYS)
    const typed = random.pick<Typed>([
      ['get', key],
      ['delete', key],
      ['set', key, 'typed'],
      ['set', key, 'typed'],
    ])
    return [...operations, planTask(TYPIST, random.float() * 0.7 * settings.durationMs, typed)]
  },
  deploy: (input) => {
    const deployment = overHttp.deploy(input)
    const { hosts, actors, preparation, audit } = deployment
    const type = async (actor: Actor): Promise<void> => {
      for (const { atMs, task } of tasksOf<Typed>(input.operations, TYPIST)) {
        await actor.sleepUntil(atMs)
        actor.end(actor.invoke(requestOf(task)), await runCommand(actor, task))
      }
    }
    return {
      preparation,
      audit,
      hosts: [...hosts, { id: DESK, role: DESK_ROLE }],
      actors: [...actors, { id: TYPIST, role: 'client', run: type }],
      begin: (site, files) => {
        site.install(DESK, filesUnder(files, `${DIRECTORY}/configuration`))
        deployment.begin(site, files)
      },
    }
  },
}

/** There are few runs, so a write that was refused must not be able to hide behind another of the same value. */
function withOwnValue(input: PlainData, mark: string): PlainData {
  if (!isHttpRequest(input) || input.body === undefined) return input
  const write = JSON.parse(input.body) as { readonly value: string; readonly expected?: unknown }
  // A compare-and-set keeps the few values that let it match.
  return 'expected' in write ? input : { ...input, body: JSON.stringify({ value: write.value + mark }) }
}

/** The history has a command as the request with the same meaning. */
function requestOf([action, key, value]: Typed): HttpRequest {
  const path = `/api/value?key=${key}`
  return action === 'set'
    ? { method: 'PUT', path, body: JSON.stringify({ value }) }
    : { method: action.toUpperCase(), path }
}

async function runCommand(actor: Actor, typed: Typed): Promise<Result> {
  const command = await actor.command(DESK, [
    'client',
    'raft-kv',
    ...typed,
    '--name',
    'c3',
    '--json',
    '--directory',
    DIRECTORY,
  ])
  const status = command.exitCode === 0 ? 200 : 404
  return (
    failureOfCommand(command) ?? {
      outcome: 'ok',
      output: { status, body: JSON.stringify(printedDocument(command) ?? {}) },
    }
  )
}
