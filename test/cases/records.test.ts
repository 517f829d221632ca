/** Records that Route 53 would refuse, or that resolvers go on without, found in a preview. */
import { describe } from "vitest";
import { judged, type Case, type Outcome } from "./kit.ts";
import { apply, preview, UNKNOWN, type Step } from "./preview.ts";

describe("records in a preview", () => {
  const ZONE = "Z0123456789ABCDEFGHIJ";
  const set = (Name: string, Type: string, TTL: number, Value: string): object => ({
    Name: `${Name}.`,
    Type,
    TTL,
    ResourceRecords: [{ Value }],
  });
  const RECORD = "aws:route53/record:Record";
  const files = (...live: readonly object[]): Case["files"] => ({
    [`records-${ZONE}.json`]: JSON.stringify({
      ResourceRecordSets: [set("k8s.example", "SOA", 900, "ns-1."), ...live],
    }),
  });
  const record = (
    name: string,
    expected: Outcome,
    codes: readonly string[],
    inputs: Step["inputs"],
    ...live: readonly object[]
  ): Case => ({
    name,
    files: {
      ...files(...live),
      ...preview({ type: RECORD, name: "api", inputs: { zoneId: ZONE, ...inputs } }),
    },
    ask: apply,
    expect: expected,
    codes,
  });
  const cname = { name: "api.k8s.example", type: "CNAME", ttl: 60, records: ["lb.example"] };
  /** One record that is there, and was of this type. */
  const changed = (
    name: string,
    expected: Outcome,
    codes: readonly string[],
    inputs: Step["inputs"],
    type: string,
    ...live: readonly object[]
  ): Case => {
    const own = { zoneId: ZONE, name: "api", ttl: 60 };
    const step = {
      type: RECORD,
      name: "api",
      inputs: { ...own, ...inputs },
      was: { inputs: { ...own, type } },
    };
    return {
      name,
      files: { ...files(...live), ...preview({ op: "update", ...step }) },
      ask: apply,
      expect: expected,
      codes,
    };
  };
  judged([
    record("DNS-01: a CNAME at the zone's own name", "REJECT", ["RECORD-APEX"], {
      ...cname,
      name: "k8s.example",
    }),
    record(
      "DNS-01: an address beside the CNAME that it is to replace",
      "REJECT",
      ["RECORD-BESIDE"],
      { name: "api", type: "A", ttl: 60, records: ["10.1.0.7"] },
      set("api.k8s.example", "CNAME", 60, "lb.example"),
    ),
    record("DNS-01: a name of its own", "PROCEED", [], cname, set("www.k8s.example", "A", 60, "10.0.0.7")),
    changed(
      "DNS-02: a switch that resolvers notice after an hour",
      "WARN",
      ["RECORD-TTL"],
      cname,
      "CNAME",
      set("api.k8s.example", "CNAME", 3600, "old.example"),
    ),
    record("DNS-01: a CNAME whose empty name is the zone's own", "REJECT", ["RECORD-APEX"], {
      ...cname,
      name: "",
    }),
    {
      name: "DNS-01: a CNAME beside a text, both new",
      files: {
        ...files(),
        ...preview(
          { type: RECORD, name: "api", inputs: { zoneId: ZONE, ...cname } },
          { type: RECORD, name: "text", inputs: { zoneId: ZONE, name: "api", type: "TXT", records: ["x"] } },
        ),
      },
      ask: apply,
      expect: "REJECT",
      codes: ["RECORD-BESIDE"],
    },
    changed(
      "DNS-01: one record that becomes an address is replaced in one change; its old answer stays for an hour",
      "WARN",
      ["RECORD-TTL"],
      { type: "A", records: ["10.1.0.7"] },
      "CNAME",
      set("api.k8s.example", "CNAME", 3600, "lb.example"),
    ),
    {
      ...changed(
        "DNS-01: an address that becomes a CNAME stays beside a text, whatever the order they are listed in",
        "REJECT",
        ["RECORD-BESIDE"],
        { type: "CNAME", records: ["lb.example"] },
        "A",
        set("api.k8s.example", "TXT", 60, "x"),
        set("api.k8s.example", "A", 60, "10.0.0.7"),
      ),
      says: [/next to records of type TXT /],
    },
    changed(
      "DNS-02: a shorter TTL before the switch",
      "PROCEED",
      [],
      cname,
      "CNAME",
      set("api.k8s.example", "CNAME", 3600, "lb.example."),
    ),
    changed(
      "DNS-02: the same after a minute",
      "PROCEED",
      [],
      cname,
      "CNAME",
      set("api.k8s.example", "CNAME", 60, "old.example"),
    ),
    record(
      "DNS-03: one that is there already, made by somebody else",
      "REJECT",
      ["RECORD-THERE"],
      cname,
      set("api.k8s.example", "CNAME", 60, "old.example"),
    ),
    record(
      "DNS-03: the same, to be taken over",
      "PROCEED",
      [],
      { ...cname, allowOverwrite: true },
      set("api.k8s.example", "CNAME", 60, "old.example"),
    ),
    record(
      "DNS-03: a second one by weight beside a simple one",
      "REJECT",
      ["RECORD-ROUTING"],
      { ...cname, setIdentifier: "new", weightedRoutingPolicies: [{ weight: 0 }] },
      set("api.k8s.example", "CNAME", 60, "old.example"),
    ),
    record(
      "DNS-03: a second one by weight",
      "PROCEED",
      [],
      { ...cname, setIdentifier: "new", weightedRoutingPolicies: [{ weight: 0 }] },
      { ...set("api.k8s.example", "CNAME", 60, "old.example"), SetIdentifier: "old", Weight: 100 },
    ),
    ...([[], ["old", "new"]] as const).map(([one, other]): Case => {
      const made = (name: string, setIdentifier: string | undefined): Step => ({
        type: RECORD,
        name,
        inputs: { zoneId: ZONE, ...cname, setIdentifier },
      });
      return {
        name: `DNS-03: two of one name and type, ${one === undefined ? "simple" : "by weight"}`,
        files: { ...files(), ...preview(made("one", one), made("other", other)) },
        ask: apply,
        expect: one === undefined ? "REJECT" : "PROCEED",
        codes: one === undefined ? ["RECORD-TWICE"] : [],
      };
    }),
    ...([ZONE, UNKNOWN] as const).map((zoneId): Case => {
      const address = { name: "api.k8s.example", type: "A", ttl: 60, records: ["10.1.0.7"] };
      const isApart = zoneId === ZONE;
      return {
        name: `DNS-03: one name ${isApart ? "in a public zone and in a private one" : "twice in a zone"} that is made with it`,
        files: {
          ...files(),
          ...preview(
            { type: "aws:route53/zone:Zone", name: "private", inputs: { name: "k8s.example" } },
            { type: RECORD, name: "one", inputs: { zoneId: UNKNOWN, ...address }, after: ["private"] },
            {
              type: RECORD,
              name: "other",
              inputs: { zoneId, ...address },
              after: isApart ? [] : ["private"],
            },
          ),
        },
        ask: apply,
        expect: isApart ? "PROCEED" : "REJECT",
        codes: isApart ? [] : ["RECORD-TWICE"],
      };
    }),
  ]);
});
