import { describe } from 'vitest'
import { brokerCases } from './cases.ts'
import { simulatedBroker } from './simulated.ts'

describe('the built-in broker in simulation', () => {
  brokerCases(async () => simulatedBroker())
})
