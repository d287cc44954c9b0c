/** Visits the values in the path, the query and the body of a request. */
import { headerOf } from '../../../sim/protocols/http.ts'
import { fromBase64, type HttpRequest, toBase64 } from '../../agent/protocol.ts'
import { percentDecoded } from '../../journeys/format/leaves.ts'
import { isTree, parsedIfJson } from '../../search/data/values.ts'

/**
 * Returns the value to send in place of `value`. `name` is the name of its field or, in the path, the segment before
 * it.
 */
type Replace = (value: string, name: string) => string

export function replaceValues(request: HttpRequest, replace: Replace): HttpRequest {
  const [pathname = '', ...query] = request.path.split('?')
  const segments = pathname
    .split('/')
    .map((segment, index, all) => replaceEncoded(segment, all[index - 1] ?? '', replace))
  const search = query.length === 0 ? '' : `?${replaceInForm(query.join('?'), replace)}`
  return { ...request, path: segments.join('/') + search, body: replaceInBody(request, replace) }
}

export function listValues(request: HttpRequest): readonly { readonly value: string; readonly name: string }[] {
  const values: { value: string; name: string }[] = []
  replaceValues(request, (value, name) => {
    if (value !== '') values.push({ value, name })
    return value
  })
  return values
}

function replaceEncoded(encoded: string, name: string, replace: Replace): string {
  const value = percentDecoded(encoded)
  const replacement = replace(value, name)
  return replacement === value ? encoded : encodeURIComponent(replacement)
}

function replaceInForm(text: string, replace: Replace): string {
  return text.replaceAll(
    /([^&=]*)=([^&]*)/g,
    (_field, name: string, value: string) => `${name}=${replaceEncoded(value, name, replace)}`,
  )
}

/** Replaces the values in a JSON or form body. A body without a new value keeps its bytes, which may be signed. */
function replaceInBody({ headers, body }: HttpRequest, replace: Replace): HttpRequest['body'] {
  const text = fromBase64(body).toString()
  if (headerOf(headers, 'content-type')?.includes('x-www-form-urlencoded'))
    return toBase64(replaceInForm(text, replace))
  const json = parsedIfJson(text)
  if (json === text) return body
  const edited = JSON.stringify(replaceInJson(json, '', replace))
  return edited === JSON.stringify(json) ? body : toBase64(edited)
}

function replaceInJson(value: unknown, name: string, replace: Replace): unknown {
  if (typeof value === 'string') return replace(value, name)
  if (typeof value === 'number') return Number(replace(String(value), name))
  if (Array.isArray(value)) return value.map((item) => replaceInJson(item, name, replace))
  if (!isTree(value)) return value
  return Object.fromEntries(Object.entries(value).map(([field, item]) => [field, replaceInJson(item, field, replace)]))
}
