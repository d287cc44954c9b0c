/** Copies the body of a Request or a Response, and leaves it for its real reader to read or to cancel. */
import { clearTimeout, setTimeout } from '../native.ts'
import { toBase64 } from '../protocol.ts'

/** A body that takes longer to read is a stream, which may not end before the test has read some of it. */
const STREAM_MS = 250
/** An endless source that never waits keeps timers from firing, so only a count can end its reading. */
const MAX_CHUNKS = 10_000

/** Returns the body in Base64. Returns undefined if it is a stream, or fails. Its real reader then sees the failure. */
export async function copyBody(message: Request | Response): Promise<string | undefined> {
  if (message.bodyUsed) return ''
  const clone = message.clone()
  // The body of a polyfill may not be a web stream.
  const reader = clone.body?.getReader?.()
  const reading = reader === undefined ? readWhole(clone) : readChunks(reader)
  let timer: NodeJS.Timeout | undefined
  const timeout = new Promise<undefined>((resolve) => (timer = setTimeout(resolve, STREAM_MS, undefined)))
  const [read] = await Promise.allSettled([Promise.race([reading, timeout])])
  clearTimeout(timer)
  if (read.status === 'fulfilled' && read.value !== undefined) return toBase64(read.value)

  // A cloned stream is cancelled only when both branches are. So this promise waits for the test, which gets its error.
  void Promise.allSettled([reader?.cancel()])
  return undefined
}

async function readWhole(message: Pick<Response, 'arrayBuffer'>): Promise<Uint8Array> {
  return new Uint8Array(await message.arrayBuffer())
}

async function readChunks(reader: ReadableStreamDefaultReader<Uint8Array>): Promise<Uint8Array | undefined> {
  const chunks: Uint8Array[] = []
  while (chunks.length < MAX_CHUNKS) {
    const { done, value } = await reader.read()
    if (done) return Buffer.concat(chunks)
    chunks.push(value)
  }
  return undefined
}
