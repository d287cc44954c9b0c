import type { Journey } from '../../../service-checks/journeys/format/journey.ts'
import { parseJourney } from '../../../service-checks/journeys/format/read.ts'
import { journeyText } from '../../../service-checks/journeys/format/write.ts'
import type { Exchange } from '../../../service-checks/journeys/import/exchange.ts'
import { journeysOf, type Recording } from '../../../service-checks/journeys/import/journeys-of.ts'

export const RECORDED_MS = Date.UTC(2026, 0, 15, 12)

interface Details extends Partial<Omit<Exchange, 'headers' | 'body'>> {
  readonly headers?: Readonly<Record<string, string>>
  readonly json?: unknown
  readonly body?: string | Uint8Array
  readonly answer?: unknown
}

/** `line` is like `POST /orders?page=1`. */
export function exchange(line: string, { headers = {}, json, body = '', answer, ...rest }: Details = {}): Exchange {
  const [method, target] = line.split(' ') as [string, string]
  return {
    startedMs: RECORDED_MS,
    method,
    target,
    headers: Object.entries({ ...(json !== undefined && { 'content-type': 'application/json' }), ...headers }),
    body: Buffer.from(json === undefined ? body : JSON.stringify(json)),
    status: 200,
    responseHeaders: [],
    responseText: answer === undefined ? '' : JSON.stringify(answer),
    ...rest,
  }
}

/** The journeys of these exchanges, after they have been written and read again. */
export async function imported(exchanges: readonly Exchange[], more: Partial<Recording> = {}): Promise<Journey[]> {
  const { journeys } = await journeysOf({ name: 'tests', streams: [exchanges], environments: [], ...more })
  return journeys.map((journey) => parseJourney(journeyText(journey), 'journey'))
}
