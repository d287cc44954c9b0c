module.exports = { host: '0.0.0.0', port: 3000, app: { keys: ['test-key'] }, logger: { updates: { enabled: false } } }
