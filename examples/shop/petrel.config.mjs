import { defineJourneys, httpFake } from 'petrel/testing'

export default defineJourneys({
  name: 'shop',
  services: {
    api: { run: './server.mjs', env: { HOST: '0.0.0.0', BANK_URL: 'https://bank' } },
    bank: httpFake({ 'POST /charges': { status: 'succeeded' } }),
  },
  journeys: 'journeys/',
  // The shop's clients repeat a payment until they get a response.
  retryable: ['POST /orders/:id/payment'],
  // Petrel reads database servers and native SQLite by itself, but not this WebAssembly build.
  observe: () => fetch('http://api:3000/orders'),
})
