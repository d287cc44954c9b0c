/**
 * In a browser, reading a blob or a body takes a task, so a transaction that awaits it ends. Node settles such a read
 * with promises alone, which would hide that bug.
 */
import { FETCHED_RESPONSE_PROTOTYPE } from '../../../../nodejs/builtins/http/fetch/response.ts'
import { running } from '../../../../nodejs/host/current.ts'
import { nodeGlobals } from '../../../../nodejs/host/dom-environment.ts'
import { intercept } from '../../../../nodejs/host/intercept.ts'
import type { Client } from './client.ts'

const { Blob, Request, Response } = nodeGlobals
const READS = ['arrayBuffer', 'blob', 'bytes', 'formData', 'json', 'text']

const clients = new WeakMap<object, Client>()
let isInstalled = false

export function endTransactionsAtReads(client: Client): void {
  clients.set(client.pipes.host.program, client)
  if (isInstalled) return
  isInstalled = true
  for (const prototype of [Blob.prototype, Request.prototype, Response.prototype, FETCHED_RESPONSE_PROTOTYPE])
    for (const name of READS)
      intercept(prototype, name, (real, self, items) => {
        const read = Reflect.apply(real, self, items) as Promise<unknown>
        const own = running && clients.get(running)
        if (own === undefined || own.active.size === 0) return read
        const nextTask = new Promise<void>((resolve) => own.pipes.queue(resolve))
        return read.finally(() => nextTask)
      })
}
