// A volume or a network to be created, as somebody has filled it in, and as Docker wants it. Pure.

export interface ThingForm {
  name: string;
  driver: string;
  labels: string; // A line for each, K=V.
  options: string; // The driver's; the same.
  home: string; // The host where a volume's contents are. Empty: the herd chooses.
  subnet: string;
  gateway: string;
  internal: boolean;
}

export const emptyThing: ThingForm = {
  name: "", driver: "", labels: "", options: "", home: "", subnet: "", gateway: "", internal: false,
};

const linesOf = (text: string) => text.split("\n").map((line) => line.trim()).filter(Boolean);
const pairsOf = (text: string) =>
  Object.fromEntries(linesOf(text).map((line) => [line.slice(0, line.indexOf("=")), line.slice(line.indexOf("=") + 1)]));
const isAddress = (text: string) => /^(\d+\.\d+\.\d+\.\d+|[0-9a-f]*:[0-9a-f:.]*)$/i.test(text);

export interface ThingMistake {
  field: keyof ThingForm;
  words: string;
}

/** The first thing that no daemon would take, or null. */
export function findThingMistake(form: ThingForm): ThingMistake | null {
  if (!/^[a-z0-9][a-z0-9_.-]+$/i.test(form.name.trim())) {
    return { field: "name", words: "Two or more letters, digits, “.”, “_” or “-”; the first is a letter or a digit." };
  }
  for (const field of ["labels", "options"] as const) {
    const wrong = linesOf(form[field]).find((line) => !/^[^=]+=/.test(line));
    if (wrong) return { field, words: `“${wrong}” has no value: write NAME=value.` };
  }
  const [address = "", bits = ""] = form.subnet.trim().split("/");
  if (form.subnet.trim() && !(isAddress(address) && /^\d{1,3}$/.test(bits))) return { field: "subnet", words: "Write 172.30.0.0/16." };
  if (form.gateway.trim() && !isAddress(form.gateway.trim())) return { field: "gateway", words: "Write an address, as 172.30.0.1." };
  if (form.gateway.trim() && !form.subnet.trim()) return { field: "subnet", words: "A gateway needs the subnet that it is in." };
  return null;
}

export function volumeBody(form: ThingForm): Record<string, unknown> {
  const labels = { ...pairsOf(form.labels), ...(form.home ? { "dockherd.home": form.home } : {}) };
  const options = pairsOf(form.options);
  return {
    Name: form.name.trim(),
    ...(form.driver.trim() ? { Driver: form.driver.trim() } : {}),
    ...(Object.keys(options).length > 0 ? { DriverOpts: options } : {}),
    ...(Object.keys(labels).length > 0 ? { Labels: labels } : {}),
  };
}

export function networkBody(form: ThingForm): Record<string, unknown> {
  const labels = pairsOf(form.labels);
  const options = pairsOf(form.options);
  const subnet = { Subnet: form.subnet.trim(), ...(form.gateway.trim() ? { Gateway: form.gateway.trim() } : {}) };
  return {
    Name: form.name.trim(),
    CheckDuplicate: true, // Daemons before 25.0 take a name twice otherwise.
    ...(form.driver.trim() ? { Driver: form.driver.trim() } : {}),
    ...(subnet.Subnet ? { IPAM: { Config: [subnet] } } : {}),
    ...(form.internal ? { Internal: true } : {}),
    ...(Object.keys(options).length > 0 ? { Options: options } : {}),
    ...(Object.keys(labels).length > 0 ? { Labels: labels } : {}),
  };
}
