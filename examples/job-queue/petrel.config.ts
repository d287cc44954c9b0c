import { defineConfig } from 'petrel'
import { jobQueueScenario } from './scenario.ts'

export default defineConfig({ scenarios: [jobQueueScenario] })
