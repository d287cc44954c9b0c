import type { PlannedOperation } from '../../../explore/scenario/scenario.ts'
import type { Replication } from '../../../nodes/replicated/replication.ts'
import { type HttpRequest, isHttpRequest } from '../../../nodes/system/http/messages.ts'
import { askOf, isImmediate } from '../../../nodes/system/http/route.ts'
import { Router } from '../../../nodes/system/http/router.ts'
import { listNodes, planOfNodes, SystemNode } from '../../../nodes/system/system-node.ts'
import type { System } from '../../../nodes/system/system.ts'

const MAX_READS = 8

/** The distinct requests of a workload that the system's replicated role declares to be read-only. */
export function listReads(
  system: System,
  parameters: unknown,
  operations: readonly PlannedOperation[],
): readonly HttpRequest[] {
  const plan = { ...planOfNodes(listNodes(system, parameters)), parameters }
  const node = new SystemNode(system, plan, plan.servers![0]!)
  const readOnly = (node.role.replication as Replication | undefined)?.definition.readOnly
  const routes = node.http()?.routes
  if (readOnly === undefined || routes === undefined) return []
  const router = new Router(routes)
  const isRead = (request: HttpRequest): boolean => {
    const question = askOf(router, request)
    return !isImmediate(question) && question.command !== null && readOnly(question.command)
  }
  const requests = operations.map(({ input }) => input).filter(isHttpRequest)
  const distinct = new Map(requests.map((request) => [JSON.stringify(request), request]))
  return [...distinct.values()].filter(isRead).slice(0, MAX_READS)
}
