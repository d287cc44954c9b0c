/** `raft-kv` as it is deployed: its definition, its gateways and its routes. Clients see only HTTP. */
import { linearizable } from '../checks/linearizability/linearizable.ts'
import type { History } from '../checks/history.ts'
import type { Model } from '../checks/model.ts'
import { inHistory } from '../checks/property.ts'
import { defineScenario } from '../explore/scenario/define-scenario.ts'
import type { Scenario } from '../explore/scenario/scenario.ts'
import type { DictionaryCommand } from '../nodes/dictionary/dictionary.ts'
import { dictionaryModel } from '../nodes/dictionary/model.ts'
import { defineRaftKv, VALUE_PATH } from '../nodes/raft-kv/definition.ts'
import type { HttpRequest, HttpResponse } from '../nodes/system/http/messages.ts'
import type { System } from '../nodes/system/system.ts'
import { httpClient } from '../nodes/system/testing/http-client.ts'
import type { Random } from '../sim/machine/machine.ts'

const KEYS = ['petrel', 'tern']
/** Few enough that a compare-and-set often matches. */
const VALUES = ['a', 'b', 'c', 'd']
const PATH_BEFORE_KEY = `${VALUE_PATH}?key=`
/** A gateway gives up first, so that its 503 and 504 reach the clients. */
const TIME_TO_RETRY_MS = 1_500
const CLIENT_TIMEOUT_MS = 2_000

type Found = string | null

function drawRequest(random: Random): HttpRequest {
  const path = PATH_BEFORE_KEY + random.pick(KEYS)
  const value = random.pick(VALUES)
  const expected = random.pick([null, ...VALUES])
  return random.pick<HttpRequest>([
    { method: 'GET', path },
    { method: 'GET', path },
    { method: 'PUT', path, body: JSON.stringify({ value }) },
    { method: 'PUT', path, body: JSON.stringify({ value, expected }) },
    { method: 'DELETE', path },
  ])
}

/** What a request means according to the manual. It shares no code with the routes that it judges. */
function commandOf({ method, path, body }: HttpRequest): DictionaryCommand {
  const key = decodeURIComponent(path.slice(PATH_BEFORE_KEY.length))
  if (method === 'GET') return { action: 'get', key }
  if (method === 'DELETE') return { action: 'delete', key }
  const { value, expected } = JSON.parse(body!) as { readonly value: string; readonly expected?: Found }
  return expected === undefined ? { action: 'set', key, value } : { action: 'cas', key, expected, value }
}

/** Undefined if there is no response, or if its body lacks the field. */
function foundIn({ method }: HttpRequest, response: HttpResponse | undefined): Found | undefined {
  if (response === undefined) return undefined
  const { value, previous } = JSON.parse(response.body!) as { readonly value?: Found; readonly previous?: Found }
  return method === 'GET' ? value : previous
}

const httpDictionary: Model<Found, HttpRequest, HttpResponse> = {
  name: 'http-dictionary',
  legend: dictionaryModel.legend,
  init: dictionaryModel.init,
  key: (request) => commandOf(request).key,
  step: (value, request, response) => dictionaryModel.step(value, commandOf(request), foundIn(request, response)),
  readOnly: (request, response) => dictionaryModel.readOnly!(commandOf(request), foundIn(request, response)),
  register: (request, response) => dictionaryModel.register!(commandOf(request), foundIn(request, response)),
  describe: (request, response) => dictionaryModel.describe(commandOf(request), foundIn(request, response)),
}

/** Undefined if no status fits the body. */
function statusFor(request: HttpRequest, response: HttpResponse): number | undefined {
  const command = commandOf(request)
  const found = foundIn(request, response)
  if (found === undefined) return undefined
  if (command.action === 'get' && found === null) return 404
  return command.action === 'cas' && command.expected !== found ? 409 : 200
}

const statusesFit = inHistory('each status fits the value that was found', (history) => {
  for (const { id, input, output, outcome } of history as History<HttpRequest, HttpResponse>) {
    if (outcome !== 'ok') continue
    const { status, body } = output!
    if (status === statusFor(input, output!)) continue
    return { summary: `T1 got the status ${status} with ${body!.trim()}`, operations: [id] }
  }
  return undefined
})

/** @param system `raft-kv`, or a variant with the same API */
export function raftKvHttpScenario(system: System): Scenario {
  return defineScenario({
    name: 'raft-kv-http',
    about: 'raft-kv through its HTTP routes: the responses are linearizable, and a 400 or 503 has no effect',
    system,
    defaults: { clients: 3, operations: 120 },
    parameters: ({ timeoutFactor }) => ({ TIME_TO_RETRY: `${Math.round(timeoutFactor * TIME_TO_RETRY_MS)}ms` }),
    client: httpClient({ timeoutMs: CLIENT_TIMEOUT_MS }),
    operation: drawRequest,
    properties: [linearizable(httpDictionary), statusesFit],
  })
}

export const raftKvHttp: Scenario = raftKvHttpScenario(defineRaftKv())
