try Fuzzer.main()
