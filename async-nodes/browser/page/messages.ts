/** `postMessage` of a window. jsdom's event has no origin, no source and no ports, and its data is not a copy. */
import { type DomObject, put } from './dom.ts'

export function installPostMessage(window: DomObject, queueTask: (task: () => void) => void): void {
  put(window, 'postMessage', function postMessage(message: unknown, given?: unknown, transfer: unknown[] = []): void {
    const options: DomObject = typeof given === 'object' && given !== null ? given : { targetOrigin: given, transfer }
    const target = String(options['targetOrigin'] ?? '/')
    const { origin } = window['location']
    const isForAnyOrigin = target === '*' || target === '/'
    if (!isForAnyOrigin && !URL.canParse(target))
      throw new window['DOMException'](`Invalid target origin '${target}' in a call to 'postMessage'.`, 'SyntaxError')
    const transferred = [...(options['transfer'] ?? [])] as object[]
    const ports = transferred.filter((one) => one instanceof window['MessagePort'])
    // A port stays in this window, so it needs no copy.
    const data = ports.length === 0 ? window['structuredClone'](message) : message
    if (!isForAnyOrigin && new URL(target).origin !== origin) return
    queueTask(() => {
      const event = new window['MessageEvent']('message', { data, origin }) as object
      put(event, 'source', window['window'])
      put(event, 'ports', window['Array'].from(ports))
      window['dispatchEvent'](event)
    })
  })
}
