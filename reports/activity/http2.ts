import { type Decoded, integerOf } from '../../sim/protocols/decoder.ts'
import { grpcCallOf, grpcStatusOf } from '../../sim/protocols/grpc.ts'
import { headerOf } from '../../sim/protocols/http.ts'
import { ERROR_NAMES, type Frame, FrameType } from '../../sim/protocols/http2.ts'
import { type Exchange, type Part, spanOf } from './exchange.ts'
import { bodyText, masked } from './http.ts'
import { grpcText } from './protobuf.ts'
import type { Secrets } from './secrets.ts'
import { concatBytes } from '../../sim/encoding/bytes.ts'

/** One exchange for each stream, and a message for each cancellation or shutdown. */
export function http2Exchanges(frames: readonly Decoded<Frame>[], secrets: Secrets): readonly Exchange[] {
  const streams = new Map<number, Record<'client' | 'server', Decoded<Frame>[]>>()
  const exchanges: Exchange[] = []
  for (const frame of frames) {
    const { type, stream, payload } = frame
    if (type === FrameType.headers && !streams.has(stream)) streams.set(stream, { client: [], server: [] })
    if (type === FrameType.headers || type === FrameType.data) streams.get(stream)?.[frame.from].push(frame)
    if (type !== FrameType.reset && type !== FrameType.goaway) continue
    const code = integerOf(type === FrameType.reset ? payload : payload.subarray(4, 8))
    const path = headerOf(streams.get(stream)?.client[0]?.headers ?? [], ':path') ?? 'a stream'
    const title = type === FrameType.reset ? `HTTP/2 reset of ${path}` : 'HTTP/2 GOAWAY'
    exchanges.push({
      kind: 'message',
      request: { ...spanOf(frame), title, preview: ERROR_NAMES[code] },
      isRoutine: code === 0,
    })
  }
  for (const { client, server } of streams.values()) {
    if (client.length === 0) continue
    const call = grpcCallOf(client[0]!.headers)
    const response = server.length === 0 ? undefined : partOf(server, call, secrets)
    exchanges.push({ kind: 'request', request: partOf(client, call, secrets), response })
  }
  return exchanges
}

function partOf(frames: readonly Decoded<Frame>[], call: string | undefined, secrets: Secrets): Part {
  const headers = frames.flatMap((frame) => (headerOf(frame.headers, ':status')?.[0] === '1' ? [] : frame.headers))
  const body = concatBytes(frames.filter(({ type }) => type === FrameType.data).map(({ payload }) => payload))
  const header = (name: string): string => headerOf(headers, name) ?? ''
  const isRequest = frames[0]!.from === 'client'
  const name = isRequest ? 'Request' : 'Response'
  const preview =
    call === undefined ? bodyText(body, headers) : decoded(header('grpc-message').replace(/^OK$/, '')) || grpcText(body)
  return {
    ...spanOf(frames[0]!),
    end: frames.at(-1)!.end,
    title: isRequest
      ? (call ?? `${header(':method')} ${header(':path')}`)
      : (grpcStatusOf(headers)?.name ?? header(':status')),
    preview,
    details: [
      [`${name} body`, preview],
      [`${name} headers`, headers.map(([key, value]) => `${key}: ${masked(key, value, secrets)}`).join('\n')],
    ],
  }
}

function decoded(text: string): string {
  try {
    return decodeURIComponent(text)
  } catch {
    return text
  }
}
