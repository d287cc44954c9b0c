/** Puts what an executor has observed into the form in which the search compares it. */
import type { Crash } from '../../results/operation-results.ts'
import { withoutNames } from '../../../explore/run/fingerprint.ts'
import { isWrite } from '../../../sim/protocols/steps.ts'
import { mixText } from '../../../sim/random/mix.ts'
import type { StoreRequest } from '../../../stores/contract/data-access.ts'
import { TEST_NODE } from '../../script/test-node.ts'
import type { ServiceRequest } from '../../script/types.ts'
import { argumentsOf } from '../data/arguments.ts'
import { MAX_MESSAGE_LENGTH, type SeenStep, type SentRequest, type TrialResult } from '../data/trial.ts'

/** Released `known` entries contain this many characters of a message. */
const SHAPE_LENGTH = 60
/** A larger body is likely to be a file, and a client may wait for the connection to drain while it sends one. */
const MAX_EDITED_BODY_LENGTH = 8192
/** A cookie with a value, unless it is one that deletes. */
export const SET_COOKIE = /^set-cookie: *[^=\r]+=[^;\r](?![^\r]*(?:max-age=0|1970))/im
/** The end of a write that a server has just received, including its commit. */
export const WRITE_MS = 100

export function crashOf(service: string, wholeMessage: string, frame: string | undefined): Crash {
  const message = wholeMessage.split('\n')[0]!.slice(0, MAX_MESSAGE_LENGTH)
  const shape = withoutNames(message)
    .replaceAll(/'[^']*'|"[^"]*"/g, '·')
    .slice(0, SHAPE_LENGTH)
    .trim()
  return { service, message, shape, frame }
}

export function sentRequestOf(request: Pick<ServiceRequest, 'method' | 'path' | 'headers' | 'body'>): SentRequest {
  const { method, path, headers, body } = request
  const isEditable = body.length <= MAX_EDITED_BODY_LENGTH && headers['expect'] === undefined
  return { method, arguments: isEditable ? argumentsOf(path, headers['content-type'], body) : { path: [], query: {} } }
}

export function autocommitOf({ usesSnapshot }: Partial<StoreRequest>): Pick<SeenStep, 'autocommit'> {
  return usesSnapshot === undefined ? {} : { autocommit: { usesSnapshot: usesSnapshot() } }
}

export function writesIn(
  steps: readonly SeenStep[],
  callsEndedMs: number,
): Pick<TrialResult, 'order' | 'interleaving' | 'hasLateWrites'> {
  const writes = steps.filter((step) => isWrite(step) && step.from !== TEST_NODE)
  return {
    order: writes.reduce((hash, { id, changed }) => mixText(hash, JSON.stringify([id, changed])), 0),
    interleaving: steps.reduce((hash, { id, connection }) => mixText(hash + connection, id), 0),
    hasLateWrites: writes.some(({ atMs, changed }) => atMs > callsEndedMs && changed?.length !== 0),
  }
}
