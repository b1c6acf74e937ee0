// The wall's optional sound.

const EVERY_MILLISECONDS = 20000;
/** The pitch of each beep in hertz, and the length of one in seconds. */
const PITCHES = [880, 660, 880];
const BEEP_SECONDS = 0.22;
const LOUDNESS = 0.25;

export class Sound {
  /** @type {AudioContext | null} */
  #audio = null;
  #dueAt = 0;

  get isOn() {
    return this.#audio !== null;
  }

  /** A browser plays nothing on a page that nobody has touched since it was loaded. */
  get isBlocked() {
    return this.#audio?.state === "suspended";
  }

  /** @param {boolean} isOn */
  turn(isOn) {
    this.#audio?.close();
    this.#audio = isOn ? new AudioContext() : null;
  }

  /** @param {boolean} isNeeded sounds at once when this becomes true, and then at intervals */
  tick(isNeeded) {
    if (!isNeeded) this.#dueAt = 0;
    if (!isNeeded || this.isBlocked || !this.isOn || performance.now() < this.#dueAt) return;
    this.#dueAt = performance.now() + EVERY_MILLISECONDS;
    this.play();
  }

  play() {
    const audio = this.#audio;
    if (!audio) return;
    const volume = new GainNode(audio, { gain: LOUDNESS });
    volume.connect(audio.destination);
    PITCHES.forEach((frequency, place) => {
      const beep = new OscillatorNode(audio, { frequency });
      beep.connect(volume);
      beep.start(audio.currentTime + place * BEEP_SECONDS);
      beep.stop(audio.currentTime + (place + 0.8) * BEEP_SECONDS);
    });
  }
}
