/** The whole deployment. Scenarios, processes, images and replays are all built from it. */
import { defineSystem, json, protocol, route } from 'petrel'
import { z } from 'zod'
import { type Answer, jobId, newJob, queue } from './queue.ts'
import { type Wake, worker } from './worker.ts'

const positive = z.number().positive()
const parameters = z.strictObject({
  providerUrl: z.url(),
  slots: positive.int(),
  leaseMs: positive,
  pollMs: positive,
  callMs: positive,
  heartbeatMs: positive,
})

const STATUSES: Partial<Record<Answer['status'], number>> = { created: 201, unknown: 404, fenced: 409 }

export const jobQueue = defineSystem({
  name: 'job-queue',
  parameters,
  defaultParameters: {
    providerUrl: 'http://127.0.0.1:4010',
    slots: 16,
    leaseMs: 10_000,
    pollMs: 1000,
    callMs: 5000,
    heartbeatMs: 75,
  },
  protocol: protocol<Wake>({ wake: { transport: 'datagram', schema: z.strictObject({ type: z.literal('wake') }) } }),
  outside: {
    provider: ({ providerUrl, callMs }) => ({
      url: providerUrl,
      timeoutMs: callMs,
      secrets: { authorization: 'PROVIDER_TOKEN' },
    }),
  },
  roles: {
    queue: queue.role({
      count: 3,
      options: ({ heartbeatMs }: z.output<typeof parameters>) => ({
        heartbeatMs,
        electionTimeoutMs: [5 * heartbeatMs, 10 * heartbeatMs],
      }),
      routes: ({ bug }) => {
        const ofJob = { params: z.object({ job: bug === 'long-id' ? z.string() : jobId }) }
        return [
          route('PUT /jobs/:job', { ...ofJob, body: newJob }, ({ params, body }) => ({
            action: 'enqueue',
            ...params,
            ...body,
          })),
          route('GET /jobs/:job', ofJob, ({ params }) => ({ action: 'status', ...params })),
          route('POST /jobs/:job/redrive', ofJob, ({ params }) => ({ action: 'redrive', ...params })),
        ]
      },
      respond: (answer) => json(STATUSES[answer.status] ?? 200, answer),
      onApplied: ({ data, nowMs, isLeader }, ctx, { nodes }) => {
        const isDue = data.due.length > 0 && data.due[0]!.atMs <= nowMs
        if (isLeader && isDue) ctx.send(ctx.random.pick(nodes('worker')), { type: 'wake' })
      },
    }),
    worker: { count: 2, machine: worker },
  },
})
