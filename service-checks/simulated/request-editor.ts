/** Edits a request on its way out of the test, so that derived arguments work with any HTTP client. */
import { readRequestLine } from '../../sim/protocols/http-lines.ts'
import type { ArgumentEdit } from '../results/operation-results.ts'
import type { Flow } from '../../sim/delivery/connection.ts'
import { headerOf, httpDecoder, type HttpMessage } from '../../sim/protocols/http.ts'
import type { ScriptRun } from '../script/script-run.ts'
import { TEST_NODE } from '../script/test-node.ts'
import { withEdit } from '../search/data/arguments.ts'

type Request = Extract<HttpMessage, { type: 'request' }>

/** Longer than the request line that servers accept by default. */
const MAX_REQUEST_LINE_BYTES = 16_384
const FRAMING_HEADERS = new Set(['content-length', 'transfer-encoding'])

/** Applies the edit to the next HTTP/1 request that the test sends. Returns a function that cancels this. */
export function editNextRequest(run: ScriptRun, edit: ArgumentEdit): () => void {
  const decoder = httpDecoder()
  let editedFlow: Flow | undefined
  const cancel = (): void => {
    if (run.rewrite === rewrite) run.rewrite = undefined
  }
  const rewrite = (flow: Flow, bytes: Uint8Array): Uint8Array | undefined => {
    if (editedFlow === undefined && flow.from.node.id === TEST_NODE && startsRequest(bytes)) editedFlow = flow
    if (flow !== editedFlow) return bytes
    const [request] = decoder.push('client', bytes)
    if (request?.type !== 'request') return undefined
    cancel()
    return editedRequest(request, edit)
  }
  run.rewrite = rewrite
  return cancel
}

function startsRequest(bytes: Uint8Array): boolean {
  return readRequestLine(Buffer.from(bytes.subarray(0, MAX_REQUEST_LINE_BYTES)).toString('latin1')) !== undefined
}

export function editedRequest({ method, path, headers, body }: Request, edit: ArgumentEdit): Uint8Array {
  const { target, content } = withEdit(path, headerOf(headers, 'content-type'), body, edit)
  const fields = [...headers.filter(([name]) => !FRAMING_HEADERS.has(name)), ['content-length', content.length]]
  const head = [`${method} ${target} HTTP/1.1`, ...fields.map(([name, value]) => `${name}: ${value}`), '', '']
  return Buffer.concat([Buffer.from(head.join('\r\n'), 'latin1'), content])
}
