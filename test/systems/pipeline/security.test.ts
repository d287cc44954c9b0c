import { expect, test } from 'vitest'
import { layoutOf } from '../../../systems/cluster/layout.ts'
import type { PipelineDeployment } from '../../../systems/pipeline/deployment.ts'
import { refuseExposure, secured } from '../../../systems/pipeline/security.ts'

/** Only the broker is beyond loopback, at an address for documentation. */
const exposed: PipelineDeployment = {
  workers: 1,
  monitors: 0,
  gateway: { host: '127.0.0.1', port: 9000 },
  broker: { host: '192.0.2.1', port: 9001 },
  places: {},
}
const start = (deployment: PipelineDeployment): void => refuseExposure(layoutOf('shop'), 'coffee-shop', deployment)

test('a pipeline runs without TLS beyond loopback only if the operator has chosen that', () => {
  const insecure = secured(exposed, true)
  expect(insecure).toEqual({ ...exposed, insecure: true })
  expect(() => start(insecure)).not.toThrow()
  expect(() => start(exposed)).toThrow('without TLS')
})

test('a new setup without that choice turns TLS on', () => {
  expect(secured(secured(exposed, true), false)).toEqual({ ...exposed, tls: true })
})
