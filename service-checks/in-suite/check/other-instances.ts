/** Races a write with the same write of a second user, or on a second row. The test is read as a journey for that. */
import { Catalogue, type Variation } from '../../journeys/check/catalogue.ts'
import { reversalOf } from '../../journeys/check/effects.ts'
import { encodeMessage } from '../../journeys/check/encode-message.ts'
import { RequestBuilder, type SendCopy } from '../../journeys/check/request-builder.ts'
import { Unresolved } from '../../journeys/check/secrets.ts'
import { outlineOf } from '../../journeys/check/survey.ts'
import type { Message } from '../../journeys/format/journey.ts'
import { responseValues } from '../../journeys/format/response-values.ts'
import { type Draft, draftOf } from '../../journeys/import/exchange.ts'
import { JourneyBuilder } from '../../journeys/import/journey-builder.ts'
import { Lineage } from '../../journeys/rivals/instances.ts'
import { headerOf } from '../../../sim/protocols/http.ts'
import type { ObservedRequest } from '../hub/requests.ts'
import { fromBase64, toBase64 } from '../../agent/protocol.ts'
import { classify, type Sendable } from '../trials/calls.ts'
import { asSent, type Goal } from './goals.ts'

/** The steps that turn a write into its own rival. */
interface RivalRecipe {
  readonly variation: Variation
  /** The indexes of the requests that are sent again first, with other values. */
  readonly repeats: readonly number[]
}

const JOURNEY = 'test'

/** `test` ends with the write. */
export async function instanceGoals(test: readonly ObservedRequest[]): Promise<Goal[]> {
  const drafts = await Promise.all(test.map(draftFrom))
  // The journey never leaves memory, so nothing in it is replaced.
  const journey = new JourneyBuilder(drafts).build(JOURNEY)
  const catalogue = new Catalogue([{ name: JOURNEY, path: JOURNEY, journey }])
  const builder = new RequestBuilder(catalogue, JOURNEY, (_journey, name) => name)
  for (const [index, { values }] of drafts.entries()) builder.responses.set(index, values)
  const lineage = new Lineage(catalogue.entries.map((entry) => ({ ...entry, isOk: test[entry.index]!.isOk })))

  const [write, index] = [test.at(-1)!, test.length - 1]
  const request = { journey: JOURNEY, index }
  const reversed = reversalOf(request, drafts[index]!.request, write.rows)?.variation
  const recipes: RivalRecipe[] = [
    ...(reversed ? [{ variation: reversed, repeats: [] }] : []),
    ...listRivalRecipes(lineage, index),
  ]
  return recipes.map(({ variation, repeats }) => ({
    key: JSON.stringify([variation.kind, outlineOf(write.route, write.writtenTables)]),
    requests: [asSent(write), asSent(write)],
    states: [new Map([...repeats.flatMap((one) => [...test[one]!.after]), ...write.before])],
    isGuess: true,
    usesTwoRows: variation.kind === 'second row',
    variant: [variation, repeats],
    buildRival: async (send) => {
      const sendCopy: SendCopy = async (message, one) => {
        const copy = sendableOf(test[one]!, message)
        const response = await send(copy)
        const values =
          typeof response === 'string'
            ? new Map()
            : responseValues(response.headers, fromBase64(response.body).toString())
        return { isOk: classify(copy, response).outcome === 'ok', redirect: copy.redirect, values }
      }
      await builder.repeatAll(repeats, sendCopy)
      try {
        const rival = builder.messageOf({ ...request, variation })
        return JSON.stringify(rival) === JSON.stringify(builder.messageOf(request))
          ? undefined
          : sendableOf(write, rival)
      } catch (error) {
        if (error instanceof Unresolved) return undefined
        throw error
      }
    },
  }))
}

function listRivalRecipes(lineage: Lineage, index: number): RivalRecipe[] {
  const swaps = lineage.swapsOf(index).slice(0, 1)
  const [withSameRows, withOwnRows] = [lineage.secondUser(index, 'same'), lineage.secondUser(index, 'own')]
  const users = withOwnRows.length > withSameRows.length ? [withSameRows, withOwnRows] : [withSameRows]
  return [
    ...swaps.map((swap): RivalRecipe => ({ variation: { kind: 'swapped users', ...swap }, repeats: [] })),
    ...lineage.secondRows(index).map(({ repeats }): RivalRecipe => ({ variation: { kind: 'second row' }, repeats })),
    ...users
      .filter(({ length }) => length > 0)
      .map((repeats): RivalRecipe => ({ variation: { kind: 'second user' }, repeats })),
  ]
}

function draftFrom({ captured: { request, response, pattern }, answeredAtMs }: ObservedRequest): Promise<Draft> {
  const { method, path: target, headers } = request
  const answer = {
    status: response.status,
    responseHeaders: response.headers,
    responseText: fromBase64(response.body).toString(),
  }
  return draftOf({
    startedMs: answeredAtMs,
    method,
    target,
    headers,
    body: fromBase64(request.body),
    pattern,
    ...answer,
  })
}

function sendableOf(original: ObservedRequest, message: Message): Sendable {
  const host = headerOf(original.captured.request.headers, 'host') ?? 'localhost'
  const { target: path, headers, body = '' } = encodeMessage({ baseUrl: `http://${host}`, nowMs: Date.now() }, message)
  const request = { method: message.method, path, headers: Object.entries({ host, ...headers }), body: toBase64(body) }
  return { ...asSent(original), request }
}
