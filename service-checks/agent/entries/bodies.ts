/** Copies the bodies of a request and its response, without consuming or delaying either. */
import type { IncomingMessage, ServerResponse } from 'node:http'
import { brotliDecompressSync, unzipSync } from 'node:zlib'
import { LIMITS } from '../../journeys/format/journey.ts'
import type { HeaderList } from '../../journeys/format/response-values.ts'

type Method = (...parameters: unknown[]) => unknown

export class BodyCopy {
  private readonly chunks: Buffer[] = []
  private sizeBytes = 0

  get isTooLarge(): boolean {
    return this.sizeBytes > LIMITS.bodyBytes
  }

  add(chunk: unknown, encoding: unknown): void {
    if (this.isTooLarge || (typeof chunk !== 'string' && !ArrayBuffer.isView(chunk))) return
    const textEncoding = typeof encoding === 'string' && Buffer.isEncoding(encoding) ? encoding : 'utf8'
    const bytes = typeof chunk === 'string' ? Buffer.from(chunk, textEncoding) : Buffer.from(chunk as Uint8Array)
    this.chunks.push(bytes)
    this.sizeBytes += bytes.length
  }

  /** Undefined if it is too large or cannot be decompressed. */
  decoded(headers: HeaderList): Buffer | undefined {
    return this.isTooLarge ? undefined : decompressed(Buffer.concat(this.chunks), headers)
  }
}

/** Undefined if the result is too large, or the bytes are not what the headers say. */
export function decompressed(bytes: Buffer, headers: HeaderList): Buffer | undefined {
  const encoding = headers.find(([name]) => name === 'content-encoding')?.[1] ?? 'identity'
  if (encoding === 'identity') return bytes
  try {
    return (encoding === 'br' ? brotliDecompressSync : unzipSync)(bytes, { maxOutputLength: LIMITS.bodyBytes })
  } catch {
    return undefined
  }
}

function wrap(object: object, name: string, around: (call: () => unknown, ...parameters: unknown[]) => unknown): void {
  const methods = object as Record<string, Method>
  const original = methods[name]!
  methods[name] = function (this: unknown, ...parameters) {
    return around(() => original.apply(this, parameters), ...parameters)
  }
}

function copyCalls(object: object, name: string): BodyCopy {
  const copy = new BodyCopy()
  wrap(object, name, (call, chunk, encoding) => {
    copy.add(chunk, encoding)
    return call()
  })
  return copy
}

export function tapRequest(request: IncomingMessage, onEnd: () => void): BodyCopy {
  wrap(request, 'push', (call, chunk) => {
    if (chunk === null) onEnd()
    return call()
  })
  return copyCalls(request, 'push')
}

/** `beforeEnd` runs before the last bytes are sent, and `afterEnd` once the headers are final. */
export function tapResponse(response: ServerResponse, hooks: Record<'beforeEnd' | 'afterEnd', () => void>): BodyCopy {
  const copy = copyCalls(response, 'write')
  wrap(response, 'end', (call, chunk, encoding) => {
    if (response.writableEnded) return call()
    copy.add(chunk, encoding)
    hooks.beforeEnd()
    const result = call()
    hooks.afterEnd()
    return result
  })
  return copy
}

export function requestHeaders({ rawHeaders }: IncomingMessage): HeaderList {
  return rawHeaders.flatMap((name, at) => (at % 2 === 0 ? [[name.toLowerCase(), rawHeaders[at + 1]!] as const] : []))
}

/** Reads the headers as they were sent: `getHeaders` lacks those that were only passed to `writeHead`. */
export function sentHeaders(response: ServerResponse): HeaderList {
  const head = (response as { _header?: string | null })._header ?? ''
  return Array.from(head.matchAll(/^([^:\r\n]+): (.*)$/gm), ([, name, value]) => [name!.toLowerCase(), value!])
}
