import type { HttpAnswer, ServedRoute } from '../../../runtime/http/routes.ts'
import type { Desk } from '../files/desk.ts'
import { found, refused } from './answers.ts'

/** Liveness and readiness probes for orchestrators and load balancers. */
export function healthRoutes(desk: Desk): readonly ServedRoute[] {
  const right = 'use:health'
  return [
    // The process exits when its machine does, so any response proves that it is alive.
    { method: 'GET', path: '/health/live', right, serve: async () => found({ status: 'live' }) },
    { method: 'GET', path: '/health/ready', right, serve: () => readiness(desk) },
  ]
}

export async function whyNotReady(desk: Desk): Promise<string | undefined> {
  const { health, message = 'the node does not answer' } = await desk.ask({ type: 'HEALTH' })
  return health === undefined ? message : (health.problem ?? undefined)
}

async function readiness(desk: Desk): Promise<HttpAnswer> {
  const problem = await whyNotReady(desk)
  return problem === undefined ? found({ status: 'ready' }) : refused(503, problem)
}
