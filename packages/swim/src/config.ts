import { OPTION, type OptionRules } from "@coterie/core";

/** How a member behaves. Times are in milliseconds. All members of a cluster should have the same settings. */
export interface SwimConfig {
  /** Time between two probes that a member sends [SWIM §3.1]. Longer: fewer messages, later detection. */
  readonly protocolPeriodMs: number;
  /**
   * Time without an answer after which others are asked to ping the member. It should exceed the p99 of a round trip,
   * and must be below `protocolPeriodMs`. Longer: fewer indirect pings, but less time for them.
   */
  readonly probeTimeoutMs: number;
  /** k: how many others are asked to ping a silent member. More: fewer false suspicions, more messages on loss. */
  readonly indirectProbes: number;
  /**
   * α: a suspicion that enough others share lasts α · max(1, log10 n) periods. More: the suspect has more time to
   * refute it, and crashes are detected later.
   */
  readonly suspicionMultiplier: number;
  /**
   * β: a suspicion that nobody shares lasts β times as long [Lifeguard §IV.B]. More: one slow accuser does less harm,
   * but detection waits longer for confirmation. 1 switches this off.
   */
  readonly suspicionMaxFactor: number;
  /** K: how many other accusers shorten a suspicion to its minimum. More: slower and more certain. */
  readonly suspicionConfirmations: number;
  /** λ: an update is sent λ · ln(n + 1) times. More: fewer members miss it, but it costs more bytes. */
  readonly transmitMultiplier: number;
  /**
   * S: a member that doubts its own health probes up to S + 1 times more slowly [Lifeguard §IV.A]. More: a slow member
   * accuses others less, and detects crashes later. 0 switches this off.
   */
  readonly localHealthMax: number;
  /**
   * Each ping to a suspected member tells it so [Lifeguard §IV.C]. This costs a few bytes and speeds up refutations.
   */
  readonly buddySystem: boolean;
  /**
   * If this member itself was paused (`tick` came late), open deadlines move by that time, because the pause is not the
   * fault of others. Detection is later by as much. Without this, a member accuses others after each pause.
   */
  readonly forgiveOwnPauses: boolean;
  /**
   * Time between push-pulls with a random member. Shorter: news that gossip has lost arrives sooner. Equal views only
   * exchange a digest. Different ones exchange about 50 bytes for each member in each direction.
   */
  readonly syncIntervalMs: number;
  /**
   * Time between attempts to reach dead members, and seeds where no living member is known. Shorter: a healed network
   * partition is noticed sooner, but more messages get no answer. In this time, the whole cluster makes about three
   * attempts for each dead member, whatever its size.
   */
  readonly reconnectIntervalMs: number;
  /** The most bytes of one encoded message. More: news and syncs are faster. On UDP, the MTU is the limit. */
  readonly messageBytesMax: number;
  /**
   * A record is refused if its incarnation is further ahead than this. More: a member may miss more restarts and
   * refutations of another one. Less: a corrupt record does less harm.
   */
  readonly incarnationJumpMax: number;
  /**
   * How many incarnations are made durable ahead of their use. More: refutations wait less for a slow disk, but a
   * restart skips more numbers.
   */
  readonly incarnationReserve: number;
  /** How long a forgotten member is remembered. If other members are cut off for longer, they bring it back. */
  readonly forgottenForMs: number;
  /**
   * `roundRobin` limits the time until a member probes each other one [SWIM §4.3]. `random` is the basic protocol
   * of [SWIM §3.1]. It is as good on average, but has no upper limit. Use it only for comparison.
   */
  readonly probeOrder: "roundRobin" | "random";
  /**
   * Time from the start to the first probe. Undefined: random within one period, so that probes are spread evenly. With
   * a fixed time, all members probe at the same moment, which delays detection. Use it only for comparison.
   */
  readonly firstProbeMs: number | undefined;
}

/** For a data centre: one probe a second, and a crash is confirmed within about ten seconds. */
export const defaultSwimConfig: SwimConfig = {
  protocolPeriodMs: 1_000,
  probeTimeoutMs: 500,
  indirectProbes: 3,
  suspicionMultiplier: 4,
  suspicionMaxFactor: 6,
  suspicionConfirmations: 3,
  transmitMultiplier: 3,
  localHealthMax: 8,
  buddySystem: true,
  forgiveOwnPauses: true,
  syncIntervalMs: 30_000,
  reconnectIntervalMs: 10_000,
  messageBytesMax: 1_350,
  incarnationJumpMax: 1_000_000,
  incarnationReserve: 16,
  forgottenForMs: 24 * 3_600_000,
  probeOrder: "roundRobin",
  firstProbeMs: undefined,
};

/** The types of the settings. `swimConfig` checks the ranges. */
export const CONFIG_RULES: OptionRules<SwimConfig> = {
  protocolPeriodMs: { ...OPTION.number, otherNames: ["interval", "period", "probeInterval"] },
  probeTimeoutMs: { ...OPTION.number, otherNames: ["pingTimeout"] },
  indirectProbes: OPTION.number,
  suspicionMultiplier: OPTION.number,
  suspicionMaxFactor: OPTION.number,
  suspicionConfirmations: OPTION.number,
  transmitMultiplier: OPTION.number,
  localHealthMax: OPTION.number,
  buddySystem: OPTION.flag,
  forgiveOwnPauses: OPTION.flag,
  syncIntervalMs: OPTION.number,
  reconnectIntervalMs: OPTION.number,
  messageBytesMax: OPTION.number,
  incarnationJumpMax: OPTION.number,
  incarnationReserve: OPTION.number,
  forgottenForMs: OPTION.number,
  probeOrder: OPTION.oneOf("roundRobin", "random"),
  firstProbeMs: OPTION.number,
};

/** SWIM as of 2002, without Lifeguard. Use it only for comparison. */
export const plainSwim: Partial<SwimConfig> = {
  suspicionMaxFactor: 1,
  localHealthMax: 0,
  buddySystem: false,
  forgiveOwnPauses: false,
};

/** Enough for the longest header, the largest record and the bounds of a range. */
export const MESSAGE_BYTES_MIN = 1_152;

/** In a larger message, the count of records could need more bytes than are reserved for it. */
const MESSAGE_BYTES_MAX = 65_536;

/** Fills in the defaults. @throws RangeError that names the first invalid option. */
export function swimConfig(options: Partial<SwimConfig>): SwimConfig {
  const names = Object.keys(defaultSwimConfig) as (keyof SwimConfig)[];
  const given = names.filter((name) => options[name] !== undefined);
  const config: SwimConfig = {
    ...defaultSwimConfig,
    ...Object.fromEntries(given.map((name) => [name, options[name]])),
  };
  const demand = (holds: boolean, sentence: string): void => {
    if (!holds) throw new RangeError(sentence);
  };
  const positive = [
    "protocolPeriodMs",
    "probeTimeoutMs",
    "suspicionMultiplier",
    "transmitMultiplier",
    "syncIntervalMs",
    "reconnectIntervalMs",
    "forgottenForMs",
  ] as const;
  for (const name of positive) demand(config[name] > 0, `${name} must be above 0`);
  const counts = [
    "indirectProbes",
    "suspicionConfirmations",
    "localHealthMax",
    "incarnationJumpMax",
    "incarnationReserve",
  ] as const;
  for (const name of counts) {
    demand(Number.isSafeInteger(config[name]) && config[name] >= 0, `${name} must be 0, 1, 2, …`);
  }
  demand(config.incarnationJumpMax >= 1_000, "incarnationJumpMax must be at least 1000");
  demand(config.suspicionMaxFactor >= 1, "suspicionMaxFactor must be at least 1");
  demand(
    config.probeTimeoutMs < config.protocolPeriodMs,
    "probeTimeoutMs must be below protocolPeriodMs, to leave time for the indirect probes",
  );
  demand(
    config.messageBytesMax >= MESSAGE_BYTES_MIN,
    `messageBytesMax must be at least ${MESSAGE_BYTES_MIN}, or one record may not fit`,
  );
  demand(
    config.messageBytesMax <= MESSAGE_BYTES_MAX,
    `messageBytesMax must be at most ${MESSAGE_BYTES_MAX}`,
  );
  return config;
}
