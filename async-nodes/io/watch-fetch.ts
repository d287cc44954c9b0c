const PATH_OF_URL = /^(?:\w+:\/\/[^/?#]*)?([^?#]*)/

export interface FetchCall {
  readonly method: string
  readonly path: string
  readonly hasKeepalive: boolean
}

/** Reports each call while its caller is on the stack. Invalid arguments are left for `fetch` to refuse. */
export function watchFetch(nodeFetch: typeof fetch, onCall: (call: FetchCall) => void): typeof fetch {
  return new Proxy(nodeFetch, {
    apply: (target, self, items: Parameters<typeof fetch>) => {
      const call = readCall(...items)
      if (call !== undefined) onCall(call)
      return Reflect.apply(target, self, items)
    },
  })
}

function readCall(input: unknown, init?: RequestInit): FetchCall | undefined {
  const request = input instanceof Request ? input : undefined
  const url = input instanceof URL ? input.href : (request?.url ?? input)
  const method: unknown = init?.method ?? request?.method ?? 'GET'
  if (typeof url !== 'string' || typeof method !== 'string') return undefined
  const path = PATH_OF_URL.exec(url)![1] || '/'
  return { method: method.toUpperCase(), path, hasKeepalive: (init?.keepalive ?? request?.keepalive) === true }
}
